import type { Action } from '../../actions/action.ts';
import { kindOf } from '../../actions/kinds.ts';
import { fileAction, type FileAction } from '../../actions/kinds/file.ts';
import { fileKey, platformKey } from '../../facts/keys.ts';
import { shownText } from '../../facts/machine/credentials.ts';
import { USER_FILE_LIST, parseFileList, printFileList, type ListedFile } from '../../facts/machine/user-file-list.ts';
import { systemOf, type NodeContext } from '../../model/cluster.ts';
import type { UserFile } from '../../model/node-system.ts';
import { slotId, USER_FILE_SLOTS, type Slot, type Planned } from '../../plan/plan.ts';
import { sha256 } from '../../util/sha256.ts';
import { goal, means } from '../board/step-types.ts';
import { hostIdOfNode, type Planning } from '../planning/planning.ts';
import { fileOfNode } from './file-of-node.ts';
import { secretFile } from './secret-file.ts';

export function userFileSlot(key: string): Slot<'text'> {
  return {
    slot: slotId(`${USER_FILE_SLOTS}${sha256(key).slice(0, 16)}`),
    type: 'text',
    secret: true,
    shown: `secret for ${key}`,
  };
}

/**
 * `os.files`. The node's list names each change before it begins, and until its unit has restarted.
 * So a run that dies loses neither a file nor a restart.
 */
export function userFileActions(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  const { board } = planning;
  const hostId = hostIdOfNode(context);
  const { files = [] } = systemOf(context.node);
  const list = board.read(hostId, fileKey(USER_FILE_LIST));
  const listed = parseFileList(list?.type === 'file' ? (list.text ?? '') : '');
  const wanted = files.map((file) => {
    const before = listed.find(({ path }) => path === file.path);
    const isSecret = 'secret' in file.content || before?.isSecret === true;
    const { keeps, ...access } = accessOf(planning, context, file);
    const write = (isSecret ? hiddenWrite : shownWrite)(planning, context, { ...file, ...access });
    const action = keeps.length === 0 ? write : { ...write, keeps };
    const isChanging = before?.isChanging === true || kindOf(action).progress(board.reading(hostId)) !== 'done';
    return { path: file.path, restart: file.restart, isSecret, isChanging, action };
  });
  const gone = listed
    .filter(({ path }) => files.every((file) => file.path !== path))
    .map((file) => ({ ...file, isChanging: true }));
  if (wanted.length + gone.length === 0) return [];
  const during = printFileList([...wanted, ...gone]);
  const added = wanted.filter(({ path }) => listed.every((file) => file.path !== path));
  const changing = wanted.filter(({ isChanging }) => isChanging);
  return [
    goal(fileOfNode(planning, context, { path: USER_FILE_LIST, mode: '644', text: during })),
    ...gone.map(({ path }) => means({ kind: 'file-restored', path })),
    ...added.map(({ path, isSecret }) => means({ kind: 'file-recorded', path, isSecret })),
    ...wanted.map(({ action }) => goal(action)),
    ...restartsFor(changing, gone),
    goal(finalList(planning, wanted, during)),
  ];
}

type Access = Required<Pick<FileAction, 'mode' | 'owner' | 'keeps'>>;
type Target = UserFile & Omit<Access, 'keeps'>;

/** A secret does not keep a mode that lets everybody on the node read it. */
function accessOf({ board }: Planning, context: NodeContext, { path, mode, owner, content }: UserFile): Access {
  if (mode !== undefined && owner !== undefined) return { mode, owner, keeps: [] };
  // The plan stores what it reads, so this leaves out the digest of the file.
  const key = platformKey(`the mode and owner of ${path}`, ({ files }) => {
    const now = files[path];
    return now?.type === 'file' ? `${now.mode} ${now.owner}` : '';
  });
  const [, modeNow, ownerNow = 'root:root'] = /^(\d+) (.*)$/.exec(board.read(hostIdOfNode(context), key) ?? '') ?? [];
  const keepsMode = mode === undefined && ('text' in content || modeNow?.endsWith('0') === true);
  return {
    mode: mode ?? (keepsMode ? (modeNow ?? '644') : '600'),
    owner: owner ?? ownerNow,
    keeps: [...(keepsMode ? ['mode' as const] : []), ...(owner === undefined ? ['owner' as const] : [])],
  };
}

function hiddenWrite(planning: Planning, context: NodeContext, { path, mode, owner, content }: Target): FileAction {
  const part = 'secret' in content ? userFileSlot(content.secret) : content.text;
  return secretFile(planning, hostIdOfNode(context), { path, mode, owner }, [part]);
}

function shownWrite({ board }: Planning, context: NodeContext, { path, mode, owner, content }: Target): FileAction {
  const now = board.read(hostIdOfNode(context), fileKey(path));
  const action = fileAction(
    { path, mode, owner, content: board.texts.contentOf('text' in content ? content.text : '') },
    now,
  );
  if (now?.type === 'absent' && systemOf(context.node).packages.length > 0) return { ...action, followsPackages: true };
  if (now?.type !== 'file') return action;
  // A file that not everybody on the node may read can have the secrets of other software.
  const isOpen = /[4-7]$/.test(now.mode) && shownText(now.text ?? '') === now.text;
  return isOpen ? action : { ...action, was: { sha256: now.sha256 } };
}

/** sshd reads these only at its start. Without a restart, a new login would not meet the change. */
const OF_SSHD = /^\/etc\/(ssh\/sshd_config|(default|sysconfig)\/sshd?$|systemd\/system\/sshd?\.service)/;
const SSHD_UNITS = ['ssh.service', 'sshd.service'];

function restartsFor(changing: readonly ListedFile[], gone: readonly ListedFile[]): readonly Planned<Action>[] {
  const unitsOf = (files: readonly ListedFile[]): readonly string[] => [
    ...new Set(files.flatMap(({ restart }) => restart ?? [])),
  ];
  const units = unitsOf(changing);
  const ofSshd = [...changing, ...gone].some(
    ({ path, restart = '' }) => OF_SSHD.test(path) && !/^sshd?(\.service)?$/.test(restart),
  );
  const ifRunning = [...new Set([...unitsOf(gone), ...(ofSshd ? SSHD_UNITS : [])])].filter(
    (unit) => !units.includes(unit),
  );
  const hasUnitFiles = [...changing, ...gone].some(({ path }) => path.includes('/systemd/system/'));
  return units.length + ifRunning.length > 0 || hasUnitFiles
    ? [means({ kind: 'units-restarted', units, ifRunning })]
    : [];
}

function finalList({ board }: Planning, files: readonly ListedFile[], before: string): Action {
  const path = USER_FILE_LIST;
  if (files.length === 0) return { kind: 'absent', path, because: 'the node has no os.files', secret: false };
  const content = board.texts.contentOf(printFileList(files.map((file) => ({ ...file, isChanging: false }))));
  return {
    kind: 'file',
    path,
    mode: '644',
    owner: 'root:root',
    content,
    was: { sha256: sha256(before), text: before },
  };
}

/** Why the machine cannot be prepared, if a file of the user has the path of one of kubewright's. */
export function fileConflict({ node }: NodeContext, actions: readonly Planned<Action>[]): string | undefined {
  const writersOf = (path: string): number =>
    actions.filter(({ role, action }) => role === 'goal' && 'path' in action && action.path === path).length;
  const taken = systemOf(node).files?.find(({ path }) => writersOf(path) > 1);
  return taken && `os.files has ${taken.path}, which kubewright writes itself. Remove that entry`;
}
