// The network policy controller of kube-router, without its router, service proxy and load balancer: none of their code (BGP, cloud SDKs, pprof) is on the nodes.
// It takes the flags of upstream's kube-router, so that one manifest starts either program.
package main

import (
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"github.com/cloudnativelabs/kube-router/v2/pkg/controllers/netpol"
	"github.com/cloudnativelabs/kube-router/v2/pkg/healthcheck"
	"github.com/cloudnativelabs/kube-router/v2/pkg/options"
	"github.com/cloudnativelabs/kube-router/v2/pkg/svcip"
	"github.com/spf13/pflag"
	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	"k8s.io/klog/v2"
)

func main() {
	config := options.NewKubeRouterConfig()
	config.AddFlags(pflag.CommandLine)
	pflag.Parse()
	var level klog.Level
	must("set the log level", level.Set(config.VLevel))

	stop := make(chan struct{})
	go func() {
		signals := make(chan os.Signal, 1)
		signal.Notify(signals, syscall.SIGINT, syscall.SIGTERM)
		<-signals
		close(stop)
	}()
	run(config, stop)
}

// Rules stay in the kernel when the program ends: policies hold while it restarts.
func run(config *options.KubeRouterConfig, stop <-chan struct{}) {
	access, err := rest.InClusterConfig()
	must("find the API server", err)
	client, err := kubernetes.NewForConfig(access)
	must("make a client", err)

	factory := informers.NewSharedInformerFactoryWithOptions(client, 0, informers.WithTransform(withoutManagedFields))
	pods := factory.Core().V1().Pods().Informer()
	namespaces := factory.Core().V1().Namespaces().Informer()
	policies := factory.Networking().V1().NetworkPolicies().Informer()
	factory.Start(stop)
	// With an incomplete view, rules would open or close what they must not.
	synced := make(chan struct{})
	time.AfterFunc(config.CacheSyncTimeout, func() {
		select {
		case <-synced:
		default:
			klog.Fatalf("the API server did not answer within %s", config.CacheSyncTimeout)
		}
	})
	if !cache.WaitForCacheSync(stop, pods.HasSynced, namespaces.HasSynced, policies.HasSynced) {
		return
	}
	close(synced)

	tables, sets, err := netpol.NewIPTablesHandlers(config)
	must("use iptables and ipset", err)
	ranges, err := svcip.NewValidator(svcip.Config{
		ClusterIPCIDRs: config.ClusterIPCIDRs,
		EnableIPv4:     config.EnableIPv4,
		EnableIPv6:     config.EnableIPv6,
	})
	must("read the service CIDRs", err)
	watched := sources{filtered{pods, affectsRules(os.Getenv("NODE_NAME"), policies.GetStore())}, namespaces, policies}
	controller, err := netpol.NewNetworkPolicyController(client, config, watched, &sync.Mutex{}, nil, tables, sets, ranges, nil)
	must("make the controller", err)

	var running sync.WaitGroup
	running.Add(1)
	heartbeats := make(chan *healthcheck.ControllerHeartbeat)
	go func() {
		for range heartbeats {
		}
	}()
	controller.Run(heartbeats, stop, &running)
	running.Wait()
}

type sources struct{ pods, namespaces, policies cache.SharedIndexInformer }

func (s sources) Pods() cache.SharedIndexInformer            { return s.pods }
func (s sources) Namespaces() cache.SharedIndexInformer      { return s.namespaces }
func (s sources) NetworkPolicies() cache.SharedIndexInformer { return s.policies }

// An informer whose handlers get only some events. Its store still has all objects.
type filtered struct {
	cache.SharedIndexInformer
	passes func(any) bool
}

func (f filtered) AddEventHandler(handler cache.ResourceEventHandler) (cache.ResourceEventHandlerRegistration, error) {
	return f.SharedIndexInformer.AddEventHandler(cache.FilteringResourceEventHandler{FilterFunc: f.passes, Handler: handler})
}

// After each change of a pod, the controller writes all rules again and starts about forty programs for that, on every node.
// No rule names a pod on the host's network, and only policies name pods of other nodes. A new policy makes the controller read all pods again.
func affectsRules(node string, policies cache.Store) func(any) bool {
	return func(object any) bool {
		pod, isPod := object.(*core.Pod)
		if !isPod || node == "" {
			return true
		}
		return !pod.Spec.HostNetwork && (pod.Spec.NodeName == node || len(policies.ListKeys()) > 0)
	}
}

// Half of what the API server sends of a pod, and of no use here.
func withoutManagedFields(object any) (any, error) {
	if accessor, err := meta.Accessor(object); err == nil {
		accessor.SetManagedFields(nil)
	}
	return object, nil
}

func must(what string, err error) {
	if err != nil {
		klog.Fatalf("cannot %s: %v", what, err)
	}
}
