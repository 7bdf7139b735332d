import { command } from '../../shell/quote.ts';
import type { UnitFact } from '../host-facts.ts';
import { decodeBase64, fieldsOf, linesOf, unitBlocks } from '../observe/sections.ts';

const LATELY_SECONDS = 60;
const LINKED = ['enabled', 'disabled'];

/**
 * Shell that prints what systemd knows about units, and then `UNIT|enabled` or `UNIT|disabled` from the links on the
 * disk. The links decide at the next boot. systemd repeats its first answer about them until it reloads all units.
 */
export function unitsShell(units: readonly string[]): string {
  const showUnits = command(
    'systemctl',
    'show',
    '--no-pager',
    '-p',
    'Id,LoadState,ActiveState,UnitFileState,MainPID,NRestarts,ExecMainStartTimestampMonotonic',
    ...units,
  );
  return `${showUnits}; echo
read -r f _ < /proc/uptime && echo "uptime|$f"
for f in ${command(...units)}; do
  state=disabled; for link in /etc/systemd/system/*.wants/"$f" /etc/systemd/system/*.requires/"$f"; do \
[ ! -L "$link" ] || state=enabled; done
  printf '%s|%s\\n' "$f" "$state"
done`;
}

const pairsOf = (text: string): ReadonlyMap<string, string> =>
  new Map(linesOf(text).map((line) => fieldsOf(line, 2) as [string, string]));

/** `inputs` has a line `UNIT|BASE64` for each unit that has recorded what it was started with. */
export function parseUnits(text: string, inputs: string): Readonly<Record<string, UnitFact>> {
  const [linked, started] = [pairsOf(text), pairsOf(inputs)];
  return Object.fromEntries(
    unitBlocks(text).map(({ id, values }) => {
      const first = (property: string): string => values(property)[0] ?? '';
      const known = first('UnitFileState');
      const recorded = started.get(id);
      const ageSeconds = Number(linked.get('uptime')) - Number(first('ExecMainStartTimestampMonotonic')) / 1e6;
      const fact: UnitFact = {
        load: first('LoadState'),
        active: first('ActiveState'),
        enabled: LINKED.includes(known) ? (linked.get(id) ?? known) : known,
        mainPid: Number(first('MainPID')),
        ...(Number(first('NRestarts')) > 0 && ageSeconds < LATELY_SECONDS && { hasEndedLately: true }),
        ...(recorded !== undefined && { startedWith: decodeBase64(recorded) }),
      };
      return [id, fact];
    }),
  );
}
