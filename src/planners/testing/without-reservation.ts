/** A kubelet's patch as kubewright wrote it before the default `reserved-resources`. */
export const withoutReservation = (patch: string): string => patch.replaceAll(/^(# )?kubeReserved:.*\n( .*\n)*/gm, '');
