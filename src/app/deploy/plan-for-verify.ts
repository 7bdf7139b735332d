// What `verify` takes from the planners. One entry, because each further one splits the bundle into more files.
export { adviseFromPlan } from './advise-from-plan.ts';
export { compareWithFile } from './compare-with-file.ts';
