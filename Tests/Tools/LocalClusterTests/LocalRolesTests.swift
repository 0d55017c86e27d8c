import APICredentials
import ComponentHost
import KubeObject
import RoleArguments
import StoreConfiguration
import Testing

@testable import LocalCluster
@testable import LocalNodes

@Suite struct LocalRolesTests {
  private let instance = ClusterRoles.Instance(name: "i", bindAddress: "h", port: 1, claim: "/i")
  private let store = ClusterRoles.Store(urls: ["a", "b"], caFile: nil, certificateFile: nil, keyFile: nil)
  private let listener = "--bind-address=h --secure-port=1 --claim=/i"
  private let controllers = """
    --kubeconfig=k --instance-name=i --use-service-account-credentials=true --root-ca-file=/none/ca.crt
    --service-account-private-key-file=/none/sa.key --allocate-node-cidrs=true --node-eviction-rate=1
    """

  private func words(_ lines: String...) -> [String] {
    lines.flatMap { $0.split(whereSeparator: \.isWhitespace) }.map(String.init).sorted()
  }

  @Test func `with simulated nodes and an external CA, the roles have exactly these flags`() {
    let roles = ClusterRoles.local(ClusterCredentials(directory: "/none"), plan: nil)
    let balancer = ClusterRoles.Balancer.single(
      servers: ["a", "b"], failureTimeout: .milliseconds(200), claim: "/b")

    #expect(
      roles.apiServer(instance, advertising: "x", store: store).sorted()
        == words(listener, "--etcd-servers=a,b --advertise-address=x --cert-dir=/none"))
    #expect(
      roles.balancer(balancer, listeningOn: "l").sorted()
        == words("--listen=l --servers=a,b --claim=/b --failure-timeout=0.2 --reset-timeout=2s"))
    #expect(
      roles.component(.scheduler, instance, kubeconfig: "k").sorted()
        == words(listener, "--kubeconfig=k --instance-name=i"))
    #expect(
      roles.component(.controllerManager, instance, kubeconfig: "k").sorted()
        == words(listener, controllers, "--cluster-cidr=10.128.0.0/9"))
  }

  @Test func `an eviction delay that equals the default toleration also holds on a lost node`() {
    var roles = ClusterRoles.local(ClusterCredentials(directory: "/none"), plan: nil)
    roles.evictionDelay = .seconds(300)

    let flags = roles.component(.controllerManager, instance, kubeconfig: "k")

    #expect(flags.contains("--lost-node-eviction-delay=350s"))
  }

  @Test func `with real nodes, the roles have exactly these flags`() throws {
    let plan = try AddressPlan.choose(.init(), previous: nil, fixedServices: nil, routes: [])
    var roles = ClusterRoles.local(ClusterCredentials(directory: "/none"), plan: plan)
    (roles.hasCAKey, roles.endpoint, roles.serviceNetworks, roles.evictionDelay) = (
      true, "e", "s", .seconds(7)
    )

    #expect(
      roles.apiServer(instance, advertising: "x", store: store).sorted()
        == words(
          listener, "--etcd-servers=a,b --advertise-address=x --cert-dir=/none --control-plane-endpoint=e",
          "--default-not-ready-toleration-seconds=7 --default-unreachable-toleration-seconds=7",
          "--service-cluster-ip-range=s --authorize-node-components --enable-resource-metrics",
          "--shutdown-timeout=2s --kubelet-certificate-authority=/none/ca.crt"))
    #expect(
      roles.component(.controllerManager, instance, kubeconfig: "k").sorted()
        == words(
          listener, controllers,
          "--cluster-cidr=\(plan.list(\.pods)) --cluster-dns=\(plan.primary.clusterDNS.text)",
          "--enable-local-path-provisioner --cluster-signing-cert-file=/none/ca.crt",
          "--cluster-signing-key-file=/none/ca.key"))
    #expect(
      roles.component(.cloudControllerManager, instance, kubeconfig: "k").sorted()
        == words(
          listener, "--kubeconfig=k --instance-name=i --load-balancer-pool=\(plan.list(\.loadBalancers))",
          "--control-plane-endpoint=e"))
  }
}
