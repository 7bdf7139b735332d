import { SILENT, type Purpose } from '../../../app/consents/consents.ts';
import { carryOut, never, type Command } from '../../../sim/deployment.ts';
import { asLines } from '../../../util/progress.ts';
import type { SaKeyGoal } from '../plan/plan-sa-key-rotation.ts';
import { planCertsRenewal } from '../run/plan-certs-renewal.ts';
import { planClusterCaRotation } from '../run/plan-cluster-ca-rotation.ts';
import { planClusterSaKeyRotation } from '../run/plan-cluster-sa-key-rotation.ts';
import { planEncryptionKeyRotation } from '../run/plan-encryption-key-rotation.ts';

/** `kubewright rotate encryption-key --yes`. */
export const rotateOn: Command = (world, loaded, hooks) =>
  carryOut(
    world,
    ({ fleet }) =>
      world.clock.drive(
        planEncryptionKeyRotation(loaded, {
          fleet,
          signal: never(),
          onProgress: asLines((line) => world.said.push(line)),
          purpose: SILENT,
        }),
      ),
    hooks,
  );

/** `kubewright rotate ca --yes`. */
export const rotateCaOn: Command = (world, loaded, hooks) => rotateCaUntil(false)(world, loaded, hooks);

/** With `--prepare` if `onlyPrepares`. */
export const rotateCaUntil =
  (onlyPrepares: boolean, purpose: Purpose = SILENT): Command =>
  (world, loaded, hooks) =>
    carryOut(
      world,
      ({ fleet }) =>
        world.clock.drive(
          planClusterCaRotation(loaded, {
            fleet,
            signal: never(),
            onProgress: asLines((line) => world.said.push(line)),
            purpose,
            onlyPrepares,
          }),
        ),
      hooks,
    );

/** `kubewright rotate sa-key --yes`. */
export const rotateSaKeyOn: Command = (world, loaded, hooks) => rotateSaKeyUntil('new')(world, loaded, hooks);

/** With `--prepare` until `both`, and with `--keep-old` until `signing`. */
export const rotateSaKeyUntil =
  (until: SaKeyGoal, purpose: Purpose = SILENT): Command =>
  (world, loaded, hooks) =>
    carryOut(
      world,
      ({ fleet }) =>
        world.clock.drive(
          planClusterSaKeyRotation(loaded, {
            fleet,
            signal: never(),
            onProgress: asLines((line) => world.said.push(line)),
            purpose,
            until,
          }),
        ),
      hooks,
    );

/** `kubewright certs renew --yes`. */
export const renewOn: Command = (world, loaded, hooks) =>
  carryOut(
    world,
    ({ fleet }) =>
      world.clock.drive(
        planCertsRenewal(loaded, {
          fleet,
          signal: never(),
          onProgress: asLines((line) => world.said.push(line)),
          purpose: SILENT,
        }),
      ),
    hooks,
  );
