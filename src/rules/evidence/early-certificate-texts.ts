/** `verify` and the audit describe this fault with the same words. */
export const EARLY_CERTIFICATE = {
  code: 'certificate-not-yet-valid',
  severity: 'error',
  title: 'a certificate is not valid yet',
  why: 'nobody accepts it before that time. It was probably signed on a control plane whose clock was ahead',
} as const;
