package helm

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chart"
	apps "k8s.io/api/apps/v1"
	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// Values below "etcd" with the names that Milvus, APISIX and Mayastor have there.
const (
	vectorStore = `{name: etcd, image: {repository: milvusdb/etcd, tag: 3.5.20-r2}, service: {port: 2379, peerPort: 2380},
  auth: {rbac: {enabled: false, create: false}, token: {enabled: false}}, persistence: {storageClass: null, accessMode: ReadWriteOnce},
  autoCompactionMode: revision, autoCompactionRetention: "1000", extraEnvVars: [{name: ETCD_QUOTA_BACKEND_BYTES, value: "4294967296"},
    {name: ETCD_HEARTBEAT_INTERVAL, value: "500"}, {name: ETCD_ELECTION_TIMEOUT, value: "2500"}]}`
	gateway = `{prefix: /routes, timeout: 30, image: {registry: docker.io, repository: bitnamilegacy/etcd, tag: latest},
  service: {port: 2379}, containerSecurityContext: {enabled: false},
  auth: {rbac: {create: true}, tls: {enabled: false, existingSecret: "", verify: true, sni: ""}}}`
	blockStore = `{externalUrl: "", debug: false, localpvScConfig: {enabled: true, volumeBindingMode: Immediate},
  client: {secureTransport: false}, peer: {secureTransport: false}, persistence: {storageClass: manual, reclaimPolicy: Retain},
  volumePermissions: {enabled: true, image: {repository: shell}}, service: {port: 2379, nodePorts: {clientPort: 30100, peerPort: ""}}}`
)

// The addresses and secrets that such parents derive from their subchart's values and templates.
const expectations = `# YAML
{apiVersion: v1, kind: ConfigMap, metadata: {name: parent, namespace: space}, data: {
  service: "{{ .Release.Name }}-etcd:{{ .Values.etcd.service.port }}",
  pod: "{{ .Release.Name }}-etcd-0.{{ .Release.Name }}-etcd-headless.space.svc.{{ .Values.etcd.clusterDomain }}:{{ .Values.etcd.service.port }}",
  name: "{{ template "common.names.fullname" .Subcharts.etcd }}",
  password: "{{ include "etcd.secretName" .Subcharts.etcd }}/{{ include "etcd.secretPasswordKey" .Subcharts.etcd }}",
  repository: "{{ .Values.etcd.image.repository }}"}}`

func parent(t *testing.T, defaults string) *chart.Chart {
	loaded := &chart.Chart{
		Metadata: &chart.Metadata{APIVersion: "v2", Name: "shop", Version: "1.0.0",
			Dependencies: []*chart.Dependency{{Name: "sampo", Alias: "etcd", Version: ">=0.0.0-0"}}},
		Values:    parse(t, "etcd: "+defaults),
		Templates: []*chart.File{{Name: "templates/parent.yaml", Data: []byte(expectations)}},
	}
	loaded.AddDependency(load(t))
	return loaded
}

// Renders a parent with its defaults for "etcd", and with the values that a user gives there.
func mustRenderParent(t *testing.T, defaults, values string) map[string]runtime.Object {
	t.Helper()
	objects, err := renderChart(t, parent(t, defaults), "etcd: {"+values+"}")
	if err != nil {
		t.Fatalf("%s: %v", values, err)
	}
	return objects
}

func notes(objects map[string]runtime.Object) string {
	return string(objects["notes"].(*runtime.Unknown).Raw)
}

func TestAParentFindsWhatItExpects(t *testing.T) {
	for defaults, listed := range map[string]string{vectorStore: "here: name", gateway: "prefix, timeout", blockStore: "localpvScConfig"} {
		for _, values := range []string{"", "service: {port: 3379}, clusterDomain: example"} {
			objects := mustRenderParent(t, defaults, values)
			expected, set := objects["ConfigMap/parent"].(*core.ConfigMap).Data, objects["StatefulSet/my-etcd"].(*apps.StatefulSet)
			service, member := objects["Service/"+expected["name"]].(*core.Service), set.Spec.Template.Spec.Containers[0]
			if address := fmt.Sprintf("%s:%d", service.Name, service.Spec.Ports[0].Port); address != expected["service"] {
				t.Errorf("the service is %s instead of %s", address, expected["service"])
			}
			url := "http://" + strings.Replace(expected["pod"], "my-etcd-0", "$(POD_NAME)", 1)
			if !slices.Contains(member.Env, core.EnvVar{Name: "ETCD_ADVERTISE_CLIENT_URLS", Value: url}) ||
				objects["Service/"+set.Spec.ServiceName] == nil {
				t.Errorf("no pod is at %s: %v", url, member.Env)
			}
			name, key, _ := strings.Cut(expected["password"], "/")
			if secret, _ := objects["Secret/"+name].(*core.Secret); (secret != nil && secret.Data[key] != nil) != (defaults != vectorStore) {
				t.Errorf("the secret %s is %v", expected["password"], secret)
			}
			if !strings.HasPrefix(member.Image, "sampo:") || defaults == vectorStore && expected["repository"] != "milvusdb/etcd" {
				t.Errorf("the pods run %s, and the parent sees %s", member.Image, expected["repository"])
			}
			if !strings.Contains(notes(objects), listed) || !strings.Contains(set.Annotations["sampo/notes"], listed) {
				t.Errorf("%q is not in %s, or not in %v", listed, notes(objects), set.Annotations)
			}
		}
	}
}

func TestTheLibraryOfAnotherSubchartKeepsItsTemplates(t *testing.T) {
	loaded, other := parent(t, gateway), &chart.Chart{Metadata: &chart.Metadata{Name: "broker"}}
	other.AddDependency(&chart.Chart{Metadata: &chart.Metadata{Name: "common", Type: "library"}, Templates: []*chart.File{
		{Name: "templates/_names.tpl", Data: []byte(`{{ define "common.names.fullname" }}theirs{{ end }}`)}}})
	loaded.AddDependency(other)
	if objects, err := renderChart(t, loaded, "{}"); err != nil || objects["ConfigMap/parent"].(*core.ConfigMap).Data["name"] != "theirs" {
		t.Errorf("%v: %v", objects["ConfigMap/parent"], err)
	}
}

func TestSecurityAndStorageAreNeverLeftToAParent(t *testing.T) {
	for values, reason := range map[string]string{
		"auth: {client: {secureTransprt: true}}":                        "write auth.client.secureTransport",
		"auth: {rbac: {creat: false}}":                                  "write auth.rbac.create",
		"auth: {enabled: false}":                                        "use one of rbac",
		"persistance: {enabled: false}":                                 "write persistence",
		"atuh: {}":                                                      "write auth",
		"replicacount: 5":                                               "write replicaCount",
		"data: {size: 100Gi}":                                           "add data to the list parentValues",
		"tls: {enabled: true}":                                          "add tls to the list parentValues",
		"persistence: {existingClaim: mine}":                            "persistence.selector",
		"securityContext: {runAsUser: 5}":                               "podSecurityContext",
		"auth: {tls: {enabled: true}}":                                  "auth.client.secureTransport=true",
		"peer: {secureTransport: true}":                                 "auth.peer.secureTransport=true",
		"auth: {rbac: {enabled: false}, token: {enabled: false}}":       "give both the same value",
		"auth: {client: {existingSecret: tls}}":                         "auth.client.secureTransport=true",
		"command: [/opt/bitnami/scripts/etcd/run.sh]":                   "command needs /opt/bitnami/scripts/etcd/run.sh",
		"extraEnvVars: [{name: ETCD_DATA_DIR, value: /bitnami/etcd/d}]": "ETCD_DATA_DIR needs /bitnami/etcd/d",
		"extraEnvVars: [{name: ETCD_DATA_DIR, value: /tmp/d}]":          "outside of the volume",
		"extraVolumeMounts: [{name: mine, mountPath: /bitnami/etcd}]":   "neither reads nor writes",
		"sidecars: [{name: s, volumeMounts: [{name: empty-dir}]}]":      "s mounts empty-dir",
	} {
		if _, err := renderChart(t, parent(t, gateway), "etcd: {"+values+"}"); err == nil || !strings.Contains(err.Error(), reason) {
			t.Errorf("%s: the reason is not %q: %v", values, reason, err)
		}
	}
	for values, note := range map[string]string{
		"auth: {rbac: {enabled: false}}":            "switches authentication off",
		"path: /a, endpoints: [b]":                  "endpoints, path",
		"tls: {enabled: false, secret: mine}":       "timeout, tls",
		"tls: {enabled: true}, parentValues: [tls]": "timeout, tls",
		"nodeSelectors: {disks: null}":              "the chart's value is nodeSelector",
	} {
		if found := notes(mustRenderParent(t, gateway, values)); !strings.Contains(found, note) {
			t.Errorf("%s: %q is not in %s", values, note, found)
		}
	}
}

func TestOnlyAnImageOfEtcdGivesWay(t *testing.T) {
	version := load(t).Metadata.AppVersion
	for image, wanted := range map[string]string{
		"{registry: quay.io, repository: coreos/etcd, tag: v3.5.1}":            "sampo:" + version,
		"{registry: my.example, repository: bitnami/etcd, digest: 'sha256:0'}": "my.example/sampo:" + version,
		"{registry: my.example, repository: mirror/etcd, tag: 3.5.9}":          "my.example/sampo:" + version,
		"{repository: milvusdb/etcd, tag: test}":                               "sampo:test",
		"{repository: my/sampo, tag: 3.5.9-debian-11-r4}":                      "my/sampo:" + version,
		"{repository: my/etcd, tag: 0.4.0}":                                    "my/etcd:0.4.0",
	} {
		set := statefulSet(t, "image: "+image)
		if found := set.Spec.Template.Spec.Containers[0].Image; found != wanted || !strings.Contains(set.Annotations["sampo/notes"], wanted) {
			t.Errorf("%s: %s instead of %s, with %v", image, found, wanted, set.Annotations)
		}
	}
}

func TestPodsCanRunWithValuesForBitnamisDefaults(t *testing.T) {
	for values, wanted := range map[string]string{
		"{limits: {cpu: 0.2, memory: 512Mi}}": "200m 512Mi 512Mi",
		"{requests: {memory: 2G}}":            "500m 2G 2G",
		"{limits: {cpu: 2, memory: 4Gi}}":     "500m 1Gi 4Gi",
	} {
		given := statefulSet(t, "resources: "+values).Spec.Template.Spec.Containers[0].Resources
		if found := fmt.Sprint(given.Requests.Cpu(), given.Requests.Memory(), given.Limits.Memory()); found != wanted {
			t.Errorf("%s: %s instead of %s", values, found, wanted)
		}
	}
	for values, mode := range map[string]int32{"{}": 0o400, "podSecurityContext: {enabled: false}": 0o444} {
		if found := *statefulSet(t, values).Spec.Template.Spec.Volumes[1].Secret.DefaultMode; found != mode {
			t.Errorf("%s: the secrets have the mode %o", values, found)
		}
	}
	owned := mustRenderParent(t, blockStore, "podSecurityContext: {fsGroup: 1000000}")["StatefulSet/my-etcd"].(*apps.StatefulSet)
	if first := owned.Spec.Template.Spec.InitContainers; len(first) != 1 || first[0].Command[2] != "1001:1000000" {
		t.Errorf("the init containers are %v", first)
	}
}

// Released charts have accepted these values, so none is an error.
func TestAValueWithoutEffectIsReported(t *testing.T) {
	for values, note := range map[string]string{
		"auth: {rbac: {enabled: false}}":                                    "switches authentication off",
		"initialClusterToken: 0123":                                         "put it in quotes",
		"auth: {token: {type: JWT}}":                                        "write simple or jwt",
		"persistence: {enabled: 'false'}":                                   "counts as true",
		"global: {storageclass: fast}":                                      "global.storageClass",
		"metrics: {podMonitor: {enabled: true}}":                            "without metrics.enabled",
		"networkPolicy: {ingressNSMatchLabels: {a: b}}":                     "allowExternal=false",
		"pdb: {maxUnavailable: 0}":                                          "written as 0%",
		"backups: {url: /backups}":                                          "lost with the pod",
		"podLabels: {app.kubernetes.io/component: etcd}":                    "selects the pods",
		"volumePermissions: {enabled: true}":                                "no effect here: volumePermissions",
		"extraEnvVars: [{name: BITNAMI_DEBUG, value: 'true'}]":              "extraEnvVars.BITNAMI_DEBUG",
		"lifecycleHooks: {preStop: {exec: {command: [/opt/bitnami/a.sh]}}}": "only Bitnami's image has",
	} {
		if objects, err := render(t, values); err != nil {
			t.Errorf("%s: %v", values, err)
		} else if !strings.Contains(notes(objects), note) {
			t.Errorf("%s: %q is not in %s", values, note, notes(objects))
		}
	}
	for _, values := range []string{"{}", everything} {
		if found := statefulSet(t, values).Annotations["sampo/notes"]; found != "" {
			t.Errorf("values that work have the notes %s", found)
		}
	}
}

// A release that runs must still be upgraded, so there these values are only reported.
func TestAValueThatWouldFailOpenStopsAnInstallation(t *testing.T) {
	running, err := render(t, "{}")
	if err != nil {
		t.Fatal(err)
	}
	for values, reason := range map[string]string{
		"auth: {client: {existingSecret: tls}}":                                                           "clients connect without TLS",
		"auth: {client: {useAutoTLS: true}}":                                                              "clients connect without TLS",
		"auth: {rbac: {create: false, allowNoneAuthentication: false}}":                                   "clients need no user",
		"auth: {rbac: {create: false, allowNoneAuthentication: 'false'}}":                                 "clients need no user",
		"auth: {rbac: {enabled: false, allowNoneAuthentication: false}}":                                  "switches authentication off",
		"auth: {rbac: {rootPassword: 0123456}}":                                                           "put it in quotes",
		"auth: {rbac: {rootPassword: no}}":                                                                "put it in quotes",
		"extraEnvVars: [{name: ETCD_DISASTER_RECOVERY, value: 'yes'}]":                                    "use the values of startFromSnapshot",
		"{auth: {rbac: {create: false}}, extraEnvVars: [{name: ALLOW_NONE_AUTHENTICATION, value: 'no'}]}": "asks for authentication",
	} {
		if _, err := render(t, values); err == nil || !strings.Contains(err.Error(), reason) {
			t.Errorf("%s: the reason is not %q: %v", values, reason, err)
		}
		objects, err := render(t, values, running["StatefulSet/my-sampo"], running["Secret/my-sampo"])
		if err != nil || !strings.Contains(notes(objects), reason) {
			t.Errorf("%s: an upgrade does not note %q: %v", values, reason, err)
		}
	}
}

func TestAPasswordInAVariableOrCertificatesMeetTheDemandForAuthentication(t *testing.T) {
	demand := "{name: ALLOW_NONE_AUTHENTICATION, value: 'no'}"
	password := "{name: ETCD_ROOT_PASSWORD, valueFrom: {secretKeyRef: {name: s, key: k}}}"
	rbac := "rbac: {create: false, allowNoneAuthentication: false}"
	certificates := "client: {secureTransport: true, enableAuthentication: true, existingSecret: tls}"
	for _, values := range []string{
		"{auth: {" + rbac + "}, extraEnvVars: [" + demand + ", " + password + "]}",
		"{auth: {" + rbac + "}, extraEnvVars: [" + demand + "], extraEnvVarsSecret: s}",
		"{auth: {" + rbac + ", " + certificates + "}, extraEnvVars: [" + demand + "]}",
	} {
		if _, err := render(t, values); err != nil {
			t.Errorf("%s: %v", values, err)
		}
	}
}

func TestAnUpgradeInThePlaceOfEtcdIsRejected(t *testing.T) {
	labels := func(component string) map[string]string {
		return map[string]string{"app.kubernetes.io/name": "etcd", "app.kubernetes.io/instance": "my", "app.kubernetes.io/component": component}
	}
	for _, component := range []string{"etcd", "", "member"} {
		for _, existing := range []runtime.Object{
			&apps.StatefulSet{ObjectMeta: meta.ObjectMeta{Name: "my-etcd", Namespace: "space"},
				Spec: apps.StatefulSetSpec{Selector: &meta.LabelSelector{MatchLabels: labels(component)}}},
			&core.PersistentVolumeClaim{ObjectMeta: meta.ObjectMeta{Name: "data-my-etcd-0", Namespace: "space", Labels: labels(component)}},
		} {
			// Without a parent the names change, so Helm would delete etcd, and start an empty cluster.
			for _, loaded := range []*chart.Chart{parent(t, gateway), load(t)} {
				_, err := renderChart(t, loaded, "{}", existing)
				if (component == "member") != (err == nil) || err != nil && !strings.Contains(err.Error(), "Moving from Bitnami's chart") {
					t.Errorf("%s over %T of %q: %v", loaded.Name(), existing, component, err)
				}
			}
		}
	}
}
