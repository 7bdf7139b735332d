import { createContext, type VNode } from 'preact';
import { useContext } from 'preact/hooks';

/** The flags for the cluster file and the login, with which the user has started kubewright. */
export const CommandOptions = createContext('');

/** A command to copy. Without its flags, it would act on another cluster file. */
export function Command({ words }: { readonly words: string }): VNode {
  return <code class="command">{`${words}${useContext(CommandOptions)}`}</code>;
}
