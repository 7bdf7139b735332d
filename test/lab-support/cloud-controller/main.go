// A cloud controller for lab machines. It runs the node controller and the node lifecycle controller of
// k8s.io/cloud-provider, as every provider's controller does. Only the cloud is a fake: it is a ConfigMap that maps
// the name of each machine to its addresses, such as "InternalIP=10.0.0.1 ExternalIP=203.0.113.1".
package main

import (
	"context"
	"log"
	"strings"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	cloudprovider "k8s.io/cloud-provider"
	"k8s.io/cloud-provider/controllers/node"
	"k8s.io/cloud-provider/controllers/nodelifecycle"
	"k8s.io/component-base/metrics/prometheus/controllers"
)

const (
	providerName = "fake"
	machineList  = "fake-cloud"
	period       = 3 * time.Second
)

type cloud struct{ client kubernetes.Interface }

func (cloud) Initialize(cloudprovider.ControllerClientBuilder, <-chan struct{}) {}

func (cloud) LoadBalancer() (cloudprovider.LoadBalancer, bool) { return nil, false }
func (cloud) Instances() (cloudprovider.Instances, bool)       { return nil, false }
func (c cloud) InstancesV2() (cloudprovider.InstancesV2, bool) { return c, true }
func (cloud) Zones() (cloudprovider.Zones, bool)               { return nil, false }
func (cloud) Clusters() (cloudprovider.Clusters, bool)         { return nil, false }
func (cloud) Routes() (cloudprovider.Routes, bool)             { return nil, false }
func (cloud) ProviderName() string                             { return providerName }
func (cloud) HasClusterID() bool                               { return true }

// addresses returns nothing for a machine that the cloud does not have.
func (c cloud) addresses(ctx context.Context, name string) ([]v1.NodeAddress, error) {
	machines, err := c.client.CoreV1().ConfigMaps(metav1.NamespaceSystem).Get(ctx, machineList, metav1.GetOptions{})
	if err != nil {
		return nil, err
	}
	var addresses []v1.NodeAddress
	for _, entry := range strings.Fields(machines.Data[name]) {
		kind, address, _ := strings.Cut(entry, "=")
		addresses = append(addresses, v1.NodeAddress{Type: v1.NodeAddressType(kind), Address: address})
	}
	return addresses, nil
}

func (c cloud) InstanceExists(ctx context.Context, node *v1.Node) (bool, error) {
	addresses, err := c.addresses(ctx, node.Name)
	return len(addresses) > 0, err
}

func (cloud) InstanceShutdown(context.Context, *v1.Node) (bool, error) { return false, nil }

func (c cloud) InstanceMetadata(ctx context.Context, node *v1.Node) (*cloudprovider.InstanceMetadata, error) {
	addresses, err := c.addresses(ctx, node.Name)
	if err != nil {
		return nil, err
	}
	if len(addresses) == 0 {
		return nil, cloudprovider.InstanceNotFound
	}
	return &cloudprovider.InstanceMetadata{
		ProviderID:    providerName + "://" + node.Name,
		InstanceType:  "small",
		NodeAddresses: addresses,
		Region:        "lab",
		Zone:          "lab-a",
	}, nil
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	ctx := context.Background()
	client := must(kubernetes.NewForConfig(must(rest.InClusterConfig())))
	factory := informers.NewSharedInformerFactory(client, 0)
	nodes := factory.Core().V1().Nodes()
	initialiser := must(node.NewCloudNodeController(nodes, client, cloud{client}, period, 1, 1))
	lifecycle := must(nodelifecycle.NewCloudNodeLifecycleController(nodes, client, cloud{client}, period))
	metrics := controllers.NewControllerManagerMetrics("cloud-controller-manager")
	factory.Start(ctx.Done())
	go lifecycle.Run(ctx, metrics)
	initialiser.RunWithContext(ctx, metrics)
}
