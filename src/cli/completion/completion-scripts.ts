/** Shells that `kubewright completion` knows. */
export const shells = ['bash', 'zsh', 'fish'] as const;
export type Shell = (typeof shells)[number];

/** Hidden command that completes the words after it instead of running them. */
export const COMPLETE_COMMAND = '__complete';

/*
 * Each script asks kubewright itself, with all words up to the cursor. kubewright prints one proposal per line: the
 * whole word, a tab, and its meaning. If there are no proposals, the shell completes file names.
 */

/**
 * bash splits words at `=`. The script joins them for the question, and removes the part before `=` from the answers.
 * Works with bash 3.2 and newer.
 */
const BASH = `# bash completion for kubewright. In ~/.bashrc: source <(kubewright completion bash)
_kubewright() {
  local word meaning prefix='' count=0 is_joined=''
  local -a words=()
  for word in "\${COMP_WORDS[@]:1:COMP_CWORD}"; do
    if [[ $count -gt 0 && ( $word == '=' || -n $is_joined ) ]]; then
      words[count-1]+=$word
      is_joined=''
      [[ $word == '=' ]] && is_joined=yes
    else
      words[count]=$word
      count=$((count + 1))
    fi
  done
  word=\${words[count-1]}
  [[ $word == -*=* ]] && prefix="\${word%%=*}="
  COMPREPLY=()
  while IFS=$'\\t' read -r word meaning; do
    COMPREPLY+=("\${word#"$prefix"}")
  done < <("\${COMP_WORDS[0]}" ${COMPLETE_COMMAND} "\${words[@]}" 2>/dev/null)
}
complete -o default -F _kubewright kubewright
`;

/** Works when it is sourced, and as a file in the function path. */
const ZSH = `#compdef kubewright
# zsh completion for kubewright. In ~/.zshrc, after compinit: source <(kubewright completion zsh)
_kubewright() {
  local line
  local -a proposals
  for line in "\${(@f)$("\${words[1]}" ${COMPLETE_COMMAND} "\${(@)words[2,CURRENT]}" 2>/dev/null)}"; do
    [[ -n $line ]] && proposals+=("\${\${line%%$'\\t'*}//:/\\\\:}:\${line#*$'\\t'}")
  done
  if (( \${#proposals} )); then
    _describe kubewright proposals
  else
    _files
  fi
}
if [[ \${funcstack[1]} == _kubewright ]]; then
  _kubewright "$@"
else
  compdef _kubewright kubewright
fi
`;

const FISH = `# fish completion for kubewright. \
Once: kubewright completion fish > ~/.config/fish/completions/kubewright.fish
function __kubewright_complete
    set -l words (commandline -opc)
    set -l current (commandline -ct)
    set -l program $words[1]
    set -e words[1]
    set -l proposals (command $program ${COMPLETE_COMMAND} $words "$current" 2>/dev/null)
    if test (count $proposals) -gt 0
        printf '%s\\n' $proposals
    else
        __fish_complete_path "$current"
    end
end
complete -c kubewright -f -a '(__kubewright_complete)'
`;

/** Scripts that a shell loads to complete command lines. */
export const completionScripts: Readonly<Record<Shell, string>> = { bash: BASH, zsh: ZSH, fish: FISH };
