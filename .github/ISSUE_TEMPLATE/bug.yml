name: Bug report
description: kubewright fails, or does something that its plan did not show
body:
  - type: markdown
    attributes:
      value: This report is public. For a vulnerability, follow SECURITY.md instead.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: textarea
    id: output
    attributes:
      label: The command and its output
      render: text
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: Version
      description: The output of `kubewright version`, and whether you use the executable, the image, npm or a clone.
    validations:
      required: true
  - type: input
    id: systems
    attributes:
      label: Systems
      description: The system of your workstation, that of the nodes, and the version of Kubernetes.
  - type: textarea
    id: diagnose
    attributes:
      label: The archive of kubewright diagnose
      description: >-
        Run `kubewright diagnose` next to your cluster file, and attach its archive. The command changes nothing.
        Read the archive first. It contains names and addresses, and a secret of an unknown form can stay in a log.
