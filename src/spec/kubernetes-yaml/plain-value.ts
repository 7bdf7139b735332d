const NULL = /^(~|null|Null|NULL|)$/;
const TRUE = /^(y|Y|yes|Yes|YES|true|True|TRUE|on|On|ON)$/;
const FALSE = /^(n|N|no|No|NO|false|False|FALSE|off|Off|OFF)$/;
const WITH_BASE = /^0(x[\da-f]+|o[0-7]+|b[01]+)$/i;
const DECIMAL = /^(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?$/i;

/** A value without quotes as Helm and Kubernetes read it (go-yaml 2, `resolve.go`). Dates and times stay text. */
export function plainValue(text: string): string | number | boolean | null {
  if (NULL.test(text)) return null;
  if (TRUE.test(text)) return true;
  if (FALSE.test(text)) return false;
  if (!/^([-+\d]|\.\d)/.test(text)) return text;
  const size = unsigned(text.replaceAll('_', '').replace(/^[-+]/, ''));
  if (!Number.isFinite(size)) return text;
  return text.startsWith('-') ? 0 - size : size;
}

function unsigned(digits: string): number {
  if (/^0[0-7]+$/.test(digits)) return Number.parseInt(digits, 8);
  if (WITH_BASE.test(digits) && Number(digits) < 2 ** 64) return Number(digits);
  return DECIMAL.test(digits) ? Number(digits) : Number.NaN;
}
