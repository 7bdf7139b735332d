for p in /proc/[0-9]*; do
  { read -r comm < "$p/comm"; } 2>/dev/null
  case $comm in kubewright-try*) grep -qaF 0123abcd "$p/cmdline" 2>/dev/null && kill "${p#/proc/}" ;; esac
done
true
