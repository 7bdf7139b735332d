default:
  image: $KUBEWRIGHT_IMAGE
  tags: [cluster]
  interruptible: false
  cache:
    key: kubewright
    paths: [.cache/kubewright]

variables:
  KUBEWRIGHT_CACHE: $CI_PROJECT_DIR/.cache/kubewright

plan:
  rules:
    - if: $CI_MERGE_REQUEST_SOURCE_PROJECT_ID != $CI_MERGE_REQUEST_PROJECT_ID
      when: never
    # The protected runner takes no other job, so it would wait until GitLab drops it.
    - if: $CI_MERGE_REQUEST_TARGET_BRANCH_NAME == $CI_DEFAULT_BRANCH && $CI_COMMIT_REF_PROTECTED == "true"
  script:
    - ci/plan.sh
    # In a pipeline for merged results, CI_COMMIT_SHA is a temporary commit.
    - ci/comment.sh "$CI_MERGE_REQUEST_IID" "${CI_MERGE_REQUEST_SOURCE_BRANCH_SHA:-$CI_COMMIT_SHA}"
  artifacts:
    paths: [plan.json]
    expire_in: 30 days

apply:
  rules:
    - if: $CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  resource_group: cluster
  timeout: 6h
  script:
    - ci/fetch-plan.sh
    - ci/apply.sh
  artifacts:
    when: always
    paths: [cluster.lock]

drift:
  rules:
    - if: $CI_PIPELINE_SCHEDULE_DESCRIPTION == "drift" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  resource_group: cluster
  script:
    - ci/drift.sh

os-update:
  rules:
    - if: $CI_PIPELINE_SCHEDULE_DESCRIPTION == "os-update" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  resource_group: cluster
  timeout: 6h
  script:
    - ci/os-update.sh
