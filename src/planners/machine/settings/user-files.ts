import type { Action } from '../../../actions/action.ts';
import { kindOf } from '../../../actions/kinds.ts';
import { fileAction, type FileAction } from '../../../actions/kinds/file.ts';
import type { HostFacts } from '../../../facts/host-facts.ts';
import { fileKey, platformKey } from '../../../facts/keys.ts';
import { shownText } from '../../../facts/machine/credentials.ts';
import {
  USER_FILE_LIST,
  parseFileList,
  printFileList,
  type ListedFile,
} from '../../../facts/machine/user-file-list.ts';
import { systemOf, type NodeContext } from '../../../model/cluster.ts';
import type { UserFile } from '../../../model/node-system.ts';
import { slotId, USER_FILE_SLOTS, type Slot } from '../../../plan/plan.ts';
import { sha256 } from '../../../util/sha256.ts';
import { goal, means } from '../../board/step-types.ts';
import { below, differences, hiddenChange, type Keys } from '../../changes/changed-key.ts';
import { hostIdOfNode, type Planning } from '../../planning/planning.ts';
import { fileOfNode, textOn } from '../file-of-node.ts';
import { secretFile } from '../secret-file.ts';
import type { Actions } from '../step-rollback.ts';
import { actionAt, textAt, type Member } from './member.ts';
import type { NodeSetting } from './node-setting.ts';

export const userFiles: NodeSetting = {
  keys: { 'os.files': 'later' },
  effect: 'restarts only the units that this plan names',
  actions: { files: userFileActions },
  wanted: (_planning, { node }) => ({ 'os.files': systemOf(node).files?.map(({ path }) => path) }),
  found: (planning, context) => ({
    'os.files': parseFileList(textOn(planning, context, USER_FILE_LIST)).map(({ path }) => path),
  }),
  revealed: (member) => (systemOf(member.node).files ?? []).flatMap((file) => userFileKeys(member, file)),
  check: {
    probes: ({ files = [] }) => files.map(({ path }) => ({ probe: 'file', path, text: false })),
    differences: ({ files = [] }, host) => files.flatMap((file) => fileDifferences(file, host)),
  },
};

export function userFileSlot(key: string): Slot<'text'> {
  return {
    slot: slotId(`${USER_FILE_SLOTS}${sha256(key).slice(0, 16)}`),
    type: 'text',
    secret: true,
    shown: `secret for ${key}`,
  };
}

/**
 * The node's list names each change before it begins, and until its unit has restarted.
 * So a run that dies loses neither a file nor a restart.
 */
export function userFileActions(planning: Planning, context: NodeContext): Actions {
  const { board } = planning;
  const hostId = hostIdOfNode(context);
  const { files = [] } = systemOf(context.node);
  const listed = parseFileList(textOn(planning, context, USER_FILE_LIST));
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

function restartsFor(changing: readonly ListedFile[], gone: readonly ListedFile[]): Actions {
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
export function fileConflict({ node }: NodeContext, actions: Actions): string | undefined {
  const writersOf = (path: string): number =>
    actions.filter(({ role, action }) => role === 'goal' && 'path' in action && action.path === path).length;
  const taken = systemOf(node).files?.find(({ path }) => writersOf(path) > 1);
  return taken && `os.files has ${taken.path}, which kubewright writes itself. Remove that entry`;
}

/** A new entry is a change of `os.files` itself. */
function userFileKeys(member: Member, { path, mode, owner, restart, content }: UserFile): Keys {
  const listed = parseFileList(textAt(member, USER_FILE_LIST)).find((file) => file.path === path);
  const now = member.facts.files[path];
  if (listed === undefined || now?.type !== 'file') return [];
  const key = `os.files[${path}]`;
  const [field, part] = 'secret' in content ? ['secret', userFileSlot(content.secret)] : ['content', content.text];
  const found = { mode: now.mode, owner: now.owner, restart: listed.restart };
  const hasNewText = actionAt(member, path) !== undefined && !member.isContent([part], now.sha256);
  return [
    ...(hasNewText ? [hiddenChange(`${key}.${field}`, true, true)] : []),
    ...differences(below(key, found), below(key, { mode: mode ?? now.mode, owner: owner ?? now.owner, restart })),
  ];
}

/** `verify` needs no secrets, so only `plan` compares their texts. */
function fileDifferences({ path, mode, owner, content }: UserFile, { files }: HostFacts): readonly string[] {
  const found = files[path];
  if (found?.type !== 'file') return [`${path} is missing`];
  if ('text' in content && found.sha256 !== sha256(content.text)) return [`${path} has another text`];
  return [
    ...(mode === undefined || found.mode === mode ? [] : [`${path} does not have the mode ${mode}`]),
    ...(owner === undefined || found.owner === owner ? [] : [`${path} does not have the owner ${owner}`]),
  ];
}
