/**
 * Shell that makes a signal end the script through its EXIT trap, which dash would skip. `timeout` sends its signal
 * twice, to the script and to its group. So the script ignores further signals, and so do the programs of that trap.
 */
export const EXIT_ON_SIGNAL = `trap 'trap "" HUP INT TERM PIPE; exit 1' HUP INT TERM PIPE`;
