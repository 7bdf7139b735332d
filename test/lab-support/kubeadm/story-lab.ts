import { mustKubewright } from '../kubewright.ts';
import { clearLab, raiseLab, type Machine, type TestLab } from '../test-lab.ts';
import { cachedArtifacts, installMachines } from './install-machine.ts';

/** For clusters that were made only with kubeadm. */
export const STORY_LAB: TestLab = { name: 'kwstory', subnet: '10.88.224.0/24', controlPlanes: 3, workers: 1 };

/** Creates machines with everything that kubeadm needs, all at the same time. Removes what an earlier run left. */
export async function raiseInstalledLab(lab: TestLab = STORY_LAB): Promise<readonly Machine[]> {
  await clearLab(lab);
  const [machines, artifacts] = await Promise.all([raiseLab(lab), cachedArtifacts()]);
  await installMachines(machines, artifacts);
  return machines;
}

export async function saveLab({ name }: TestLab): Promise<void> {
  await mustKubewright(['lab', 'save', '--name', name]);
}

export async function restoreLab({ name }: TestLab): Promise<void> {
  await mustKubewright(['lab', 'restore', '--name', name]);
}
