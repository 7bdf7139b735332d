#compdef kubewright
# zsh completion for kubewright. In ~/.zshrc, after compinit: source <(kubewright completion zsh)
_kubewright() {
  local line
  local -a proposals
  for line in "${(@f)$("${words[1]}" __complete "${(@)words[2,CURRENT]}" 2>/dev/null)}"; do
    [[ -n $line ]] && proposals+=("${${line%%$'\t'*}//:/\\:}:${line#*$'\t'}")
  done
  if (( ${#proposals} )); then
    _describe kubewright proposals
  else
    _files
  fi
}
if [[ ${funcstack[1]} == _kubewright ]]; then
  _kubewright "$@"
else
  compdef _kubewright kubewright
fi
