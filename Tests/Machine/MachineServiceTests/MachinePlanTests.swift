import KubeObject
import MachineState
import Testing

@testable import MachineService

@Suite struct MachinePlanTests {
  private func plan(_ settings: ClusterSettings?) -> MachinePlan {
    MachinePlan(layout: MachineLayout(), configuration: .firstMaster, settings: settings)
  }

  @Test func `a node runs one role, and a master the balancer only with a floating address`() {
    var settings = ClusterSettings(masters: 1)
    #expect(plan(nil).roles == [.node] && !plan(settings).roles.contains(.balance))

    settings.floatingAddress = IPAddress("10.0.0.10")

    #expect(plan(settings).roles == Role.allCases)
    #expect(MachinePlan.stopOrder.joined().map(\.rawValue).sorted() == Role.allCases.map(\.rawValue).sorted())
  }

  @Test(arguments: Role.allCases) func `no command line changes when masters join`(role: Role) {
    #expect(
      plan(ClusterSettings(masters: 1)).arguments(of: role) == plan(.init(masters: 3)).arguments(of: role))
  }

  @Test func `each role of a master has exactly these arguments`() {
    var settings = ClusterSettings(masters: 1)
    (settings.floatingAddress, settings.loadBalancerPool) = (IPAddress("10.0.0.10"), "10.0.0.192/27")
    let (state, keys) = ("/var/lib/tern", "/var/lib/tern/kubernetes")
    let store = """
      --etcd-servers=https://10.0.0.11:2379 --etcd-cafile=\(state)/certs/ca.crt
      --etcd-certfile=\(state)/certs/client.crt --etcd-keyfile=\(state)/certs/client.key
      """
    let client = "--master=https://127.0.0.1:6443 --instance-name=m1"
    let expected = [
      "master --config=\(state)/cluster.conf --name=m1 --log-name=master",
      """
      apiserver \(store) --control-plane-endpoint=10.0.0.10:8443 --advertise-address=10.0.0.11 --cert-dir=\(keys)
      --kubelet-certificate-authority=\(keys)/ca.crt --service-cluster-ip-range=10.96.0.0/12
      --encryption-provider-config=\(state)/encryption.yaml --encryption-provider-config-automatic-reload=true
      --enable-bootstrap-token-auth=true --authorize-node-components --enable-resource-metrics
      --master-join-dir=\(state) --shutdown-delay-duration=3s
      """,
      """
      balance \(store) --listen=10.0.0.10:8443 --floating --servers-file=\(state)/api-servers
      --service-account-signing-key-file=\(keys)/sa.key
      """,
      "scheduler --kubeconfig=\(keys)/scheduler.conf \(client) --instance-lease",
      """
      controller-manager --kubeconfig=\(keys)/controller-manager.conf \(client) --instance-lease
      --use-service-account-credentials=true --service-account-private-key-file=\(keys)/sa.key
      --root-ca-file=\(keys)/ca.crt --cluster-signing-cert-file=\(keys)/ca.crt
      --cluster-signing-key-file=\(keys)/ca.key --allocate-node-cidrs=true --cluster-cidr=10.244.0.0/16
      --service-cluster-ip-range=10.96.0.0/12 --cluster-dns=10.96.0.10 --replace-silent-leader=true
      --approve-kubelet-serving-certificates
      --enable-local-path-provisioner
      """,
      """
      cloud-controller-manager --kubeconfig=\(keys)/cloud-controller-manager.conf \(client)
      --load-balancer-pool=10.0.0.192/27 --control-plane-endpoint=10.0.0.10:8443
      """,
      """
      node --state-dir=/var/lib/tern-node --node-ip=10.0.0.11 --kubelet-arg=--require-node-ip=true
      --cluster-dns=10.96.0.10 --cluster-cidr=10.244.0.0/16
      --kubelet-arg=--register-with-taints=node-role.kubernetes.io/control-plane:NoSchedule
      """,
    ]

    for (role, line) in zip(Role.allCases, expected) {
      #expect(
        plan(settings).arguments(of: role) == line.split(whereSeparator: \.isWhitespace).map(String.init))
    }
  }

  @Test func `the owner's arguments come last`() {
    var plan = plan(ClusterSettings(masters: 1))
    plan.configuration.arguments[.apiserver] = ["--threads=8"]
    plan.certificateArguments[.apiserver] = ["--certificate-lifetime=600s"]

    #expect(plan.arguments(of: .apiserver).suffix(2) == ["--certificate-lifetime=600s", "--threads=8"])
  }

  @Test func `IPv6 addresses get brackets before a port`() {
    var plan = plan(ClusterSettings(masters: 1))
    plan.configuration.address = IPAddress("fd00::11")!
    plan.settings?.floatingAddress = IPAddress("fd00::10")

    let expected = [
      "--etcd-servers=https://[fd00::11]:2379", "--control-plane-endpoint=[fd00::10]:8443",
      "--bind-address=::",
    ]
    #expect(Set(plan.arguments(of: .apiserver)).isSuperset(of: expected))
  }

  @Test(arguments: ClusterSettings.PodsOnMasters.allCases)
  func `a master's Node is created with the taint, unless pods are always welcome`(
    pods: ClusterSettings.PodsOnMasters
  ) {
    var settings = ClusterSettings(masters: 1)
    settings.podsOnMasters = pods

    let isTainted = plan(settings).arguments(of: .node).contains { $0.hasSuffix("control-plane:NoSchedule") }

    #expect(isTainted == (pods != .always))
  }
}
