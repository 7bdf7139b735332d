import type { LoadedCluster } from '../../app/files/cluster-file.ts';
import type { FileEdit } from '../../app/files/file-edit.ts';
import type { FakeVerbs } from '../../app/testing/fake-verbs.ts';
import { clusterOf, type ClusterEntry } from '../../planners/testing/any-cluster.ts';
import { loadedOf } from '../deployment.ts';

const namesIn = ({ cluster }: LoadedCluster): readonly string[] => cluster.nodes.map(({ name }) => name);

/** A cluster file from which people and commands can remove nodes. Its text is only their names. */
export class SimulatedFile {
  #entry: ClusterEntry;
  #saved: LoadedCluster;

  constructor(entry: ClusterEntry, loaded: LoadedCluster) {
    this.#entry = entry;
    this.#saved = loaded;
  }

  get loaded(): LoadedCluster {
    return this.#saved;
  }

  remove(names: readonly string[]): void {
    this.#entry = this.#without(names);
    this.#saved = loadedOf(clusterOf(this.#entry));
  }

  verbs(): FakeVerbs {
    return {
      clusterFile: async () => ({ readClusterFile: async (_path, _signal, { edits = [] } = {}) => this.#read(edits) }),
      editedFile: async () => ({
        saveEditedFile: async ({ edited }) => {
          const kept = edited?.after.split('\n');
          if (kept !== undefined) this.remove(namesIn(this.#saved).filter((name) => !kept.includes(name)));
        },
      }),
    };
  }

  #read(edits: readonly FileEdit[]): LoadedCluster {
    if (edits.length === 0) return this.#saved;
    const loaded = loadedOf(clusterOf(this.#without(edits.map((each) => (each.edit === 'remove' ? each.name : '')))));
    const edited = { before: namesIn(this.#saved).join('\n'), after: namesIn(loaded).join('\n') };
    return { ...loaded, edited, unedited: this.#saved.cluster };
  }

  #without(names: readonly string[]): ClusterEntry {
    if (!names.every((name) => namesIn(this.#saved).includes(name))) throw new Error('the file cannot take this edit');
    return { ...this.#entry, nodes: this.#entry.nodes.filter(({ name }) => !names.includes(name)) };
  }
}
