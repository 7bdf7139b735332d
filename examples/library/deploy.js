// Shows the plan for a cluster file, carries out exactly that plan, and reports each step.
// Usage: node deploy.js cluster.yaml [go|upstream]
import { AppError, apply, plan, readCluster } from 'kubewright';

const [path = 'cluster.yaml', wish] = process.argv.slice(2);
const source = wish === 'go' || wish === 'upstream' ? wish : undefined;

try {
  const cluster = await readCluster(path);
  console.log(`cluster ${cluster.name}`);

  const { plan: reviewed } = await plan(cluster, { source, onProgress: (line) => console.error(line) });
  for (const step of reviewed.steps) console.log(`planned ${step.id}: ${step.title}`);

  const result = await apply(cluster, {
    source,
    reviewed,
    onEvent: (event) => {
      if (event.type === 'step.finished') console.log(`done ${event.step}`);
      if (event.type === 'step.failed') console.log(`failed ${event.step}: ${event.message}`);
    },
  });
  console.log(result.ok ? 'the cluster matches its file' : `not done: exit code ${result.exitCode}`);
  process.exitCode = result.exitCode;
} catch (error) {
  if (!(error instanceof AppError)) throw error;
  console.log(`${error.code}: ${error.message}\nnext: ${error.hint}`);
  process.exitCode = error.exitCode;
}
