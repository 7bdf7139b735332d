import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** A folder for `/etc/kubernetes` of a control plane. The real script signs logins with its CA. */
export class SigningNode {
  readonly folder = mkdtempSync(join(tmpdir(), 'kw-signing-'));
  readonly certificate: string;

  constructor(days = 3650) {
    this.certificate = this.makeCa('pki', days);
  }

  /** Returns its certificate. */
  makeCa(below: string, days = 3650): string {
    const cwd = join(this.folder, below);
    mkdirSync(cwd, { recursive: true });
    const key = '-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout ca.key';
    const words = `req -x509 ${key} -subj /CN=kubernetes -days ${days} -out ca.crt`.split(' ');
    execFileSync('openssl', words, { cwd, stdio: 'pipe' });
    return readFileSync(join(cwd, 'ca.crt'), 'utf8');
  }

  /** Runs a script that signs. All others get `otherwise`. */
  answer(script: string, otherwise = ''): string {
    if (!script.includes('CERTIFICATE REQUEST')) return otherwise;
    return execFileSync('sh', ['-c', script.replaceAll('/etc/kubernetes', this.folder)], { encoding: 'utf8' });
  }

  remove(): void {
    rmSync(this.folder, { recursive: true });
  }
}

export const certificateIn = (kubeconfig: string): X509Certificate =>
  new X509Certificate(atob(/client-certificate-data: (\S+)/.exec(kubeconfig)?.[1] ?? ''));

export const subjectIn = (kubeconfig: string): string => certificateIn(kubeconfig).subject;
