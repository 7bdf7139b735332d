# fish completion for kubewright. Once: kubewright completion fish > ~/.config/fish/completions/kubewright.fish
function __kubewright_complete
    set -l words (commandline -opc)
    set -l current (commandline -ct)
    set -l program $words[1]
    set -e words[1]
    set -l proposals (command $program __complete $words "$current" 2>/dev/null)
    if test (count $proposals) -gt 0
        printf '%s\n' $proposals
    else
        __fish_complete_path "$current"
    end
end
complete -c kubewright -f -a '(__kubewright_complete)'
