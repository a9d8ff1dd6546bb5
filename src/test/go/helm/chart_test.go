// Package helm renders the chart in ops/helm/sampo with several sets of values, and decodes what comes out as the types of
// Kubernetes, which know each field. No cluster is needed.
//
// The module is one of its own, so that the versions that Helm needs do not change those of etcd.
package helm

import (
	"bufio"
	"errors"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	monitoring "github.com/prometheus-operator/prometheus-operator/pkg/apis/monitoring/v1"
	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/engine"
	"helm.sh/helm/v3/pkg/lint"
	"helm.sh/helm/v3/pkg/lint/support"
	apps "k8s.io/api/apps/v1"
	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/dynamic/fake"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/yaml"
)

const folder = "../../../../ops/helm/sampo"

const recipient = "age1qyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqs3290gq"

// Values that switch on every part of the chart.
const everything = `
global: {imageRegistry: registry.example, imagePullSecrets: [one], defaultStorageClass: fast}
image: {tag: v1, pullSecrets: [{name: two}]}
commonLabels: {team: "{{ .Release.Name }}"}
commonAnnotations: {note: ours}
replicaCount: 5
auth:
  token: {type: jwt, privateKey: {existingSecret: token}}
  client: {secureTransport: true, enableAuthentication: true, existingSecret: client}
  peer: {secureTransport: true, enableAuthentication: true, existingSecret: peer}
autoCompactionMode: periodic
autoCompactionRetention: 1
heap: 2g
extraEnvVars: [{name: ETCD_QUOTA_BACKEND_BYTES, value: "1000000000"}]
extraEnvVarsCM: settings
extraEnvVarsSecret: more
extraVolumes: [{name: extra, emptyDir: {}}]
extraVolumeMounts: [{name: extra, mountPath: /extra}]
extraDeploy: [{apiVersion: v1, kind: ConfigMap, metadata: {name: "{{ .Release.Name }}-map", namespace: space}}]
hostAliases: [{ip: 10.0.0.1, hostnames: [one]}]
sidecars: [{name: sidecar, image: sidecar}]
initContainers: [{name: first, image: first}]
podAffinityPreset: soft
podAntiAffinityPreset: hard
nodeAffinityPreset: {type: soft, key: zone, values: [a, b]}
nodeSelector: {disk: ssd}
tolerations: [{key: dedicated, operator: Exists}]
topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway}]
priorityClassName: high
shareProcessNamespace: true
persistentVolumeClaimRetentionPolicy: {enabled: true}
service: {type: LoadBalancer, nodePorts: {client: 30001}, loadBalancerSourceRanges: [10.0.0.0/8]}
persistence: {storageClass: "-", selector: {matchLabels: {disk: ssd}}}
networkPolicy: {allowExternal: false, allowExternalEgress: false, ingressNSMatchLabels: {name: shop}, ingressNSPodMatchLabels: {app: shop}}
metrics:
  enabled: true
  serviceMonitor: {enabled: true, namespace: monitoring, additionalLabels: {release: prometheus}}
  podMonitor: {enabled: true, scrapeTimeout: 10s}
  dashboard: {enabled: true}
  prometheusRule: {enabled: true, rules: [{alert: NoLeader, expr: etcd_server_has_leader == 0}]}
startFromSnapshot: {enabled: true, existingClaim: old, snapshotFilename: db}
backups: {url: "s3://bucket/prefix", existingSecret: aws, endpoint: "http://store:9000", recipient: ` + recipient + `}
recovery: {identitySecret: identity, restoreTo: 5, resetRootPassword: true}
disasterRecovery: {enabled: true, pvc: {subPath: etcd}}
pdb: {minAvailable: 51%}
`

// A cluster answers the question of a template for an existing object.
type cluster struct{ client *fake.FakeDynamicClient }

func (c cluster) GetClientFor(apiVersion, kind string) (dynamic.NamespaceableResourceInterface, bool, error) {
	version, err := schema.ParseGroupVersion(apiVersion)
	return c.client.Resource(version.WithResource(strings.ToLower(kind) + "s")), true, err
}

func load(t *testing.T) *chart.Chart {
	t.Helper()
	loaded, err := loader.Load(folder)
	if err != nil {
		t.Fatal(err)
	}
	return loaded
}

func parse(t *testing.T, text string) map[string]any {
	t.Helper()
	values := map[string]any{}
	if err := yaml.UnmarshalStrict([]byte(text), &values); err != nil {
		t.Fatal(err)
	}
	return values
}

// Renders the chart into the objects that it installs, by kind and name, beside those that exist. Its notes are "notes".
func render(t *testing.T, text string, existing ...runtime.Object) (map[string]runtime.Object, error) {
	t.Helper()
	return renderChart(t, load(t), text, existing...)
}

func renderChart(t *testing.T, loaded *chart.Chart, text string, existing ...runtime.Object) (map[string]runtime.Object, error) {
	t.Helper()
	given := parse(t, text)
	if err := chartutil.ProcessDependenciesWithMerge(loaded, given); err != nil {
		return nil, err
	}
	release := chartutil.ReleaseOptions{Name: "my", Namespace: "space", IsInstall: len(existing) == 0, IsUpgrade: len(existing) > 0}
	values, err := chartutil.ToRenderValues(loaded, given, release, chartutil.DefaultCapabilities)
	if err != nil {
		return nil, err
	}
	client := fake.NewSimpleDynamicClient(scheme.Scheme, existing...)
	files, err := engine.RenderWithClientProvider(loaded, values, cluster{client})
	if err != nil {
		return nil, err
	}
	objects := map[string]runtime.Object{}
	for name, file := range files {
		if strings.HasSuffix(name, ".yaml") {
			maps.Copy(objects, decode(t, name, file))
		} else if strings.HasSuffix(name, "NOTES.txt") {
			objects["notes"] = &runtime.Unknown{Raw: []byte(file)}
		}
	}
	return objects, nil
}

// Decodes the objects of a file. A field that Kubernetes does not know is an error, and so is one that is there twice.
func decode(t *testing.T, name, file string) map[string]runtime.Object {
	t.Helper()
	objects := map[string]runtime.Object{}
	decoder := serializer.NewCodecFactory(scheme.Scheme, serializer.EnableStrict).UniversalDeserializer()
	documents := utilyaml.NewYAMLReader(bufio.NewReader(strings.NewReader(file)))
	for {
		document, err := documents.Read()
		if errors.Is(err, io.EOF) {
			return objects
		}
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if content := map[string]any{}; yaml.Unmarshal(document, &content) == nil && len(content) == 0 {
			continue // only comments
		}
		object, kind, err := decoder.Decode(document, nil, nil)
		if err != nil {
			t.Fatalf("%s: %v\n%s", name, err, document)
		}
		content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
		if err != nil {
			t.Fatal(err)
		}
		described := unstructured.Unstructured{Object: content}
		if described.GetNamespace() == "" {
			t.Errorf("%s: %s %s has no namespace", name, kind.Kind, described.GetName())
		}
		objects[kind.Kind+"/"+described.GetName()] = object
	}
}

func TestMain(m *testing.M) {
	if err := monitoring.AddToScheme(scheme.Scheme); err != nil {
		panic(err)
	}
	os.Exit(m.Run())
}

// Returns the pods that the objects create.
func pods(objects map[string]runtime.Object) []core.PodSpec {
	var specs []core.PodSpec
	for _, object := range objects {
		switch object := object.(type) {
		case *apps.StatefulSet:
			spec := object.Spec.Template.Spec
			for _, claim := range object.Spec.VolumeClaimTemplates {
				spec.Volumes = append(spec.Volumes, core.Volume{Name: claim.Name})
			}
			specs = append(specs, spec)
		case *batch.CronJob:
			specs = append(specs, object.Spec.JobTemplate.Spec.Template.Spec)
		}
	}
	return specs
}

func TestHelmFindsNothingToCorrect(t *testing.T) {
	for _, values := range []string{"{}", everything} {
		for _, message := range lint.AllWithKubeVersion(folder, parse(t, values), "space", nil).Messages {
			// It recommends an icon.
			if message.Severity > support.InfoSev {
				t.Error(message)
			}
		}
	}
}

func TestTheObjectsFitTogether(t *testing.T) {
	for _, values := range []string{
		"{}",
		everything,
		"{replicaCount: 1, auth: {rbac: {create: false}}, persistence: {enabled: false}}",
		"{auth: {client: {secureTransport: true, useAutoTLS: true}, peer: {secureTransport: true, useAutoTLS: true}}}",
		"{pdb: {create: false}, service: {enabled: false}, serviceAccount: {create: false}, networkPolicy: {enabled: false}}",
		"{disasterRecovery: {enabled: true, pvc: {existingClaim: mine}}, fullnameOverride: store}",
	} {
		objects, err := render(t, values)
		if err != nil {
			t.Fatalf("%s: %v", values, err)
		}
		for _, pod := range pods(objects) {
			for _, container := range slices.Concat(pod.InitContainers, pod.Containers) {
				for _, mount := range container.VolumeMounts {
					if !slices.ContainsFunc(pod.Volumes, func(v core.Volume) bool { return v.Name == mount.Name }) {
						t.Errorf("%s: %s mounts %s, which is no volume", values, container.Name, mount.Name)
					}
				}
			}
			for _, volume := range pod.Volumes {
				// Secrets of the user have no dash in these values.
				if secret := volume.Secret; secret != nil && strings.Contains(secret.SecretName, "-") &&
					objects["Secret/"+secret.SecretName] == nil {
					t.Errorf("%s: nobody makes the secret %s", values, secret.SecretName)
				}
			}
		}
	}
}

func TestWhatIsRandomStaysInAnUpgrade(t *testing.T) {
	first, err := render(t, "{}")
	if err != nil {
		t.Fatal(err)
	}
	password, peer := first["Secret/my-sampo"].(*core.Secret), first["Secret/my-sampo-peer"].(*core.Secret)
	second, err := render(t, "{}", password, peer)
	if err != nil {
		t.Fatal(err)
	}
	for _, secret := range []*core.Secret{password, peer} {
		after := second["Secret/"+secret.Name].(*core.Secret)
		for key, value := range secret.Data {
			if len(value) < 20 || string(after.Data[key]) != string(value) {
				t.Errorf("%s of %s changes from %q to %q", key, secret.Name, value, after.Data[key])
			}
		}
	}
}

func TestWrongValuesAreRefusedWithAReason(t *testing.T) {
	for values, reason := range map[string]string{
		"{replicacount: 5}":                                                 "replicacount",
		"{replicaCount: 0}":                                                 "replicaCount",
		"{configuration: 'name: m1'}":                                       "configuration",
		"{auth: {client: {secureTransprt: true}}}":                          "secureTransprt",
		"{disasterRecovery: {cronjob: {schedul: '*'}}}":                     "schedul",
		"{auth: {client: {secureTransport: true}}}":                         "auth.client.existingSecret",
		"{auth: {token: {type: jwt, signMethod: HS256}}}":                   "auth.token.privateKey.existingSecret",
		"{startFromSnapshot: {enabled: true}}":                              "existingClaim",
		"{startFromSnapshot: {url: 's3://old/sampo'}}":                      "startFromSnapshot.enabled",
		"{backups: {url: 's3://b', recipient: age1...}}":                    "62 characters",
		"{backups: {url: 's3://b', recipient: [" + recipient + ", age1x]}}": "62 characters",
		"{backups: {interval: 1h}}":                                         "backups.url",
		"{backups: {recipient: AGE-SECRET-KEY-1}}":                          "recipient",
		"{backups: {url: 's3://b', interval: 6}}":                           "interval",
		"{backups: {url: 's3://b', retention: two}}":                        "retention",
		"{backups: {url: 's3://b', keep: 0}}":                               "keep",
		"{recovery: {restoreTo: 5}}":                                        "backups.url",
		"{recovery: {restoreTo: 10m}}":                                      "restoreTo",
		"recovery: {continueFrom: 'my-sampo-2@a:yes'}":                      ":accept-loss",
		"{recovery: {continueFrom: my-sampo-2}}":                            "my-sampo-2@",
	} {
		if _, err := render(t, values); err == nil || !strings.Contains(err.Error(), reason) {
			t.Errorf("%s: the reason is not %q: %v", values, reason, err)
		}
	}
	ignored := "{enabled: true, defrag: {enabled: true}, auth: {rbac: {allowNoneAuthentication: true}}, global: {ofParent: 1}}"
	if _, err := render(t, ignored); err != nil {
		t.Errorf("values of other charts that need no effect: %v", err)
	}
}

func statefulSet(t *testing.T, values string, existing ...runtime.Object) *apps.StatefulSet {
	t.Helper()
	objects, err := render(t, values, existing...)
	if err != nil {
		t.Fatal(err)
	}
	return objects["StatefulSet/my-sampo"].(*apps.StatefulSet)
}

// Otherwise the pods that stay would restart while the others leave, and the cluster would lose its quorum.
func TestScalingDoesNotChangeThePods(t *testing.T) {
	one, five := statefulSet(t, "{replicaCount: 1}"), statefulSet(t, "{replicaCount: 5}")
	if !reflect.DeepEqual(one.Spec.Template, five.Spec.Template) {
		t.Errorf("%v differs from %v", one.Spec.Template, five.Spec.Template)
	}
}

func TestAnUpgradeKeepsTheResultOfKubectlScale(t *testing.T) {
	scaled := statefulSet(t, "{replicaCount: 3}")
	*scaled.Spec.Replicas = 5
	for values, replicas := range map[string]int32{"{replicaCount: 3}": 5, "{replicaCount: 7}": 7} {
		if rendered := *statefulSet(t, values, scaled).Spec.Replicas; rendered != replicas {
			t.Errorf("%s: %d replicas instead of %d", values, rendered, replicas)
		}
	}
}

func TestValuesHaveTheEffectThatTheyHaveInBitnamisChart(t *testing.T) {
	set := statefulSet(t, `{autoCompactionRetention: 1000000, auth: {rbac: {enabled: false}},
  global: {storageClass: old, compatibility: {openshift: {adaptSecurityContext: force}}}}`)
	pod, variables := set.Spec.Template.Spec, map[string]string{}
	for _, variable := range pod.Containers[0].Env {
		variables[variable.Name] = variable.Value
	}
	if variables["ETCD_AUTO_COMPACTION_RETENTION"] != "1000000" || variables["ETCD_ROOT_PASSWORD_FILE"] != "" {
		t.Errorf("the variables are %v", variables)
	}
	if class := set.Spec.VolumeClaimTemplates[0].Spec.StorageClassName; class == nil || *class != "old" {
		t.Errorf("the storage class is %v", class)
	}
	if pod.SecurityContext.FSGroup != nil || pod.Containers[0].SecurityContext.RunAsUser != nil {
		t.Error("OpenShift would reject the pod")
	}
}

func TestPrioritiesNameThePods(t *testing.T) {
	set := statefulSet(t, "{leaderPriorities: [2, 1, 0], serveAsLearner: true, withdrawWhenImpaired: false}")
	for name, value := range map[string]string{"ETCD_LEADER_PRIORITY": "my-sampo-0=2,my-sampo-1=1,my-sampo-2=0",
		"ETCD_SERVE_AS_LEARNER": "true", "ETCD_WITHDRAW_WHEN_IMPAIRED": "false"} {
		if !slices.Contains(set.Spec.Template.Spec.Containers[0].Env, core.EnvVar{Name: name, Value: value}) {
			t.Errorf("%s is not %s", name, value)
		}
	}
}

func TestTheAlertsSelectThePodsOfTheRelease(t *testing.T) {
	objects, err := render(t, everything)
	if err != nil {
		t.Fatal(err)
	}
	groups := objects["PrometheusRule/my-sampo"].(*monitoring.PrometheusRule).Spec.Groups
	if len(groups) != 2 || objects["ConfigMap/my-sampo-dashboard"] == nil {
		t.Fatalf("%d groups of rules among %v", len(groups), slices.Collect(maps.Keys(objects)))
	}
	for _, rule := range groups[0].Rules {
		if !strings.Contains(rule.Expr.StrVal, `{namespace="space", pod=~"my-sampo-[0-9]+"`) {
			t.Errorf("%s: %s", rule.Alert, rule.Expr.StrVal)
		}
	}
}

// The job of a cluster that has lost its data must not delete the backups from before.
func TestTheBackupJobKeepsFilesWithHigherRevisions(t *testing.T) {
	objects, err := render(t, "{disasterRecovery: {enabled: true}}")
	if err != nil {
		t.Fatal(err)
	}
	job := objects["CronJob/my-sampo-snapshotter"].(*batch.CronJob).Spec.JobTemplate.Spec.Template.Spec.Containers[0]
	place := t.TempDir()
	for name, revision := range map[string]string{"db-2020-01-01_00-00": "900", "db-2020-01-02_00-00": "5"} {
		if err := os.WriteFile(filepath.Join(place, name), []byte(revision), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	// Here a backup is only its revision; src/test/go/kubernetes runs the job with the real command.
	sampo := `sampo() { if [[ $2 == save ]]; then printf 7 >"$3"; else echo "{\"revision\":$(<"$3")}"; fi; };`
	command := exec.Command(job.Command[0], append(job.Command[1:], sampo+job.Args[0])...)
	command.Env = append(os.Environ(), "FOLDER="+place, "MEMBERS=m", "KEEP=1")
	output, err := command.CombinedOutput()
	kept, _ := os.ReadDir(place)
	if err != nil || len(kept) != 2 || kept[0].Name() != "db-2020-01-01_00-00" || kept[1].Name() == "db-2020-01-02_00-00" {
		t.Errorf("the job keeps %v: %v: %s", kept, err, output)
	}
}
