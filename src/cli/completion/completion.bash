# bash completion for kubewright. In ~/.bashrc: source <(kubewright completion bash)
_kubewright() {
  local word meaning prefix='' count=0 is_joined=''
  local -a words=()
  for word in "${COMP_WORDS[@]:1:COMP_CWORD}"; do
    if [[ $count -gt 0 && ( $word == '=' || -n $is_joined ) ]]; then
      words[count-1]+=$word
      is_joined=''
      [[ $word == '=' ]] && is_joined=yes
    else
      words[count]=$word
      count=$((count + 1))
    fi
  done
  word=${words[count-1]}
  [[ $word == -*=* ]] && prefix="${word%%=*}="
  COMPREPLY=()
  while IFS=$'\t' read -r word meaning; do
    COMPREPLY+=("${word#"$prefix"}")
  done < <("${COMP_WORDS[0]}" __complete "${words[@]}" 2>/dev/null)
}
complete -o default -F _kubewright kubewright
