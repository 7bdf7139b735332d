/** Small charts and objects for tests. */

export const configMap = (
  name: string,
  data: Readonly<Record<string, string>> = {},
  metadata: object = {},
): object => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, ...metadata },
  data,
});

/** A CRD whose resources have the field `size`. The first version is the stored one. */
export function crd(kind: string, versions: readonly string[] = ['v1'], fields: readonly string[] = ['size']): object {
  const properties = Object.fromEntries(fields.map((field) => [field, { type: 'integer' }]));
  const plural = `${kind.toLowerCase()}s`;
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.example.com` },
    spec: {
      group: 'example.com',
      scope: 'Namespaced',
      names: { kind, plural },
      versions: versions.map((name, index) => ({
        name,
        served: true,
        storage: index === 0,
        schema: { openAPIV3Schema: { type: 'object', properties } },
      })),
    },
  };
}

export const resource = (kind: string, fields: object = { size: 1 }): object => ({
  apiVersion: 'example.com/v1',
  kind,
  metadata: { name: 'one' },
  ...fields,
});

/** The files of a chart in the folder `name`. */
export function chartFiles(
  name: string,
  templates: string | readonly object[],
  more = '',
): Readonly<Record<string, string | readonly object[]>> {
  return {
    [`${name}/Chart.yaml`]: `apiVersion: v2\nname: ${name}\nversion: 1.0.0\n${more}`,
    [`${name}/templates/all.yaml`]: templates,
  };
}

/**
 * A web server with a password, a random key, a hook and one ConfigMap for each name in the value `maps`.
 * With `holds`, the hook also follows an upgrade, so Helm itself waits for the server.
 */
export const SHOP_TEMPLATES = `apiVersion: apps/v1
kind: Deployment
metadata: { name: {{ .Release.Name }} }
spec:
  replicas: {{ .Values.replicas | default 1 }}
  selector: { matchLabels: { app: {{ .Values.label | default .Release.Name }} } }
  template:
    metadata:
      labels: { app: {{ .Values.label | default .Release.Name }} }
      annotations: { password: {{ .Values.password | default "" | sha256sum | quote }} }
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: web
          image: {{ .Values.image | default "registry.example.com/web:1" }}
          args: [netexec, --http-port=8080]
          env: [{ name: GREETING, value: {{ tpl (.Values.greeting | default "hello") . | quote }} }]
          readinessProbe: \
{ tcpSocket: { port: 8080 }, initialDelaySeconds: {{ .Values.delay | default 1 }}, periodSeconds: 1 }
---
apiVersion: v1
kind: Secret
metadata: { name: {{ .Release.Name }} }
stringData: { password: {{ .Values.password | default "none" | quote }}, key: {{ randAlphaNum 16 | quote }} }
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-hook
  annotations: { helm.sh/hook: "post-install,pre-delete{{ if .Values.holds }},post-upgrade{{ end }}" }
{{- range .Values.maps }}
---
apiVersion: v1
kind: ConfigMap
metadata: { name: {{ . }} }
{{- end }}
`;
