import { describe, expect, it } from 'vitest';
import { Scrubber } from './scrubber.ts';

const KNOWN = 'correct horse';
const scrubber = new Scrubber([KNOWN]);
const SECRET = 'hunter2hunter2aa';
const base64 = (text: string): string => Buffer.from(text).toString('base64');

describe('in logs', () => {
  it.each([
    `token abcdef.${SECRET} is used`,
    `Authorization: Bearer ${SECRET}`,
    `jwt eyJhbGciOiJ9.${SECRET}.c2ln`,
    `proxy http://ops:${SECRET}@proxy:3128`,
    `{"password":"${SECRET}"}`,
    `auth = "${SECRET}"`,
    `password = "a b ${SECRET}"`,
    `password: 'a&${SECRET}'`,
    `msg="{\\"password\\":\\"a;${SECRET}\\"}"`,
    `DB_PASSWORD=a,${SECRET}`,
    `login --password ${SECRET}`,
    `auth_pass ${SECRET}`,
    `secret_key=${SECRET}`,
    `passphrase=${SECRET}`,
    `http://ops:p@${SECRET}@proxy:3128`,
    `redis://:${SECRET}@cache`,
    `https://${SECRET}@git.example`,
    `kubeadm join --certificate-key=${SECRET}`,
    `kubeadm join --certificate-key ${SECRET}`,
    `GET /o?X-Amz-Signature=${SECRET}&x=1`,
    `client-key-data: LS0tLS1CRUdJTi${SECRET}`,
    `-----BEGIN RSA PRIVATE KEY-----\nabc\n${SECRET}\n-----END RSA PRIVATE KEY-----`,
    `${'a'.repeat(2000)}${SECRET}`,
  ])('removes the secret in line %#, and keeps the lines around it', (line) => {
    const text = scrubber.text(`before\n${line}\nafter`);
    expect(text).not.toContain(SECRET);
    expect(text).toMatch(/^before\n.*\[redacted\].*\nafter$/);
  });

  it.each([
    'pull docker://registry.example/a@sha256:12',
    '--token-auth-file /etc/tokens',
    '--enable-bootstrap-token-auth=true',
    'secret "a" not found',
  ])('keeps %j', (line) => {
    expect(scrubber.text(line)).toBe(line);
  });

  it('removes a known secret without any form, also in base64', () => {
    expect(scrubber.text(`login failed with ${KNOWN}, auth ${base64(`nodes:${KNOWN}`)}`)).toMatch(
      /^login failed with \[redacted\], auth bm9kZXM6\[redacted\].{0,3}$/,
    );
  });

  it('removes a line of a secret file from a log', () => {
    const log = new Scrubber([], ['A=1\nLOGIN=hunter2\n']).log('started\ninvalid line LOGIN=hunter2\nended');
    expect(log).toBe('started\ninvalid line [redacted]\nended');
  });

  it.each(['//:', 'eyJ-', 'token ', 'token=" ', '-----BEGIN PRIVATE KEY----- '])(
    'is quick with half a megabyte of %j',
    (piece) => {
      const before = process.cpuUsage().user;
      scrubber.text(piece.repeat(512_000 / piece.length));
      expect(process.cpuUsage().user - before).toBeLessThan(2_000_000);
    },
  );
});

it('keeps JSON valid', () => {
  expect(JSON.parse(scrubber.json({ lines: [`password: "${SECRET}"`], count: 1 }))).toEqual({
    lines: ['password: "[redacted]"'],
    count: 1,
  });
});

describe('in YAML', () => {
  it('removes values by their names, and all comments', () => {
    const text = `# the old password was ${SECRET}
note: &shared ${SECRET} # ${SECRET}
command: [kube-apiserver, --client-secret=/${SECRET}, \
--tls-private-key-file=/etc/a.key, --enable-bootstrap-token-auth=true]
env:
  - { name: DB_PASSWORD, value: 1234 }
  - { name: LEVEL, value: debug }
login: { password: *shared }
staticPodURLHeader: { X-Own: [${SECRET}] }
charts:
  - values: { anything: ${SECRET}, enabled: true }
`;
    expect(scrubber.yaml(text)).toMatchInlineSnapshot(`
      "note: &shared "[redacted]"
      command: [ kube-apiserver, "--client-secret=[redacted]", --tls-private-key-file=/etc/a.key, --enable-bootstrap-token-auth=true ]
      env:
        - { name: DB_PASSWORD, value: "[redacted]" }
        - { name: LEVEL, value: debug }
      login: { password: *shared }
      staticPodURLHeader: { X-Own: [ "[redacted]" ] }
      charts:
        - values: { anything: "[redacted]", enabled: true }
      "
    `);
  });

  it('removes the value of a flag that is the next word of the command', () => {
    expect(scrubber.yaml(`args: [--client-secret, ${SECRET}, --client-cert-auth, --v, "2"]`)).toBe(
      'args: [ --client-secret, "[redacted]", --client-cert-auth, --v, "2" ]\n',
    );
  });

  it('leaves out a text that it cannot read', () => {
    expect(scrubber.yaml(`a: [\nb: ${SECRET}`)).toMatch(
      /^# not included: the file is not valid YAML \(\w+ in line \d\)\n$/,
    );
  });
});
