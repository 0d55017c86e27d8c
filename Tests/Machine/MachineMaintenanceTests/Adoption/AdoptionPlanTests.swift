import Host
import KubeClient
import KubeObject
import MachineState
import Testing

@testable import MachineMaintenance

@Suite struct AdoptionPlanTests {
  private static let store = """
    --etcd-servers 10.0.0.11:2379,10.0.0.12:2379
      --etcd-cafile /var/lib/tern/certs/ca.crt
      --etcd-certfile /var/lib/tern/certs/client.crt --etcd-keyfile /var/lib/tern/certs/client.key
    """

  /// A master of the guide, with further flags of its API server.
  private func master(_ flags: String = "") -> SeparateUnits {
    var units = SeparateUnits(layout: MachineLayout(), name: "a")
    units.storeConfiguration = """
      cluster = "production"
      data-dir = "/var/lib/tern"
      members = [
        { name = "a", client = "10.0.0.11:2379", peer = "10.0.0.11:2380", metrics = "10.0.0.11:2381" },
        { name = "b", client = "10.0.0.12:2379", peer = "10.0.0.12:2380", metrics = "10.0.0.12:2381" },
      ]
      [tls]
      directory = "/var/lib/tern/certs"

      """
    units.environments = [
      .master: "# A comment = \"\nTERN_MASTER_FLAGS=\"\"\n",
      .apiserver: """
      TERN_APISERVER_FLAGS="\(Self.store) --advertise-address 10.0.0.11 --cert-dir /var/lib/tern/kubernetes \\
        --enable-bootstrap-token-auth \(flags)"
      """,
      .controllerManager: "TERN_CONTROLLER_MANAGER_FLAGS=--allocate-node-cidrs --cluster-cidr 10.200.0.0/16",
      .cloudControllerManager: "TERN_CLOUD_CONTROLLER_MANAGER_FLAGS='--load-balancer-pool 10.0.0.192/27'",
    ]
    return units
  }

  private func refusal(_ units: SeparateUnits, stored: ClusterSettings? = nil, address: String = "") -> String
  {
    do {
      _ = try AdoptionPlan(units, stored: stored, floatingAddress: IPAddress(address))
      return "not refused"
    } catch {
      return error.description
    }
  }

  @Test func `the guide's master needs no arguments, and its flags become the cluster's settings`() throws {
    var units = master("--control-plane-endpoint 10.0.0.10:8443")
    units.environments[.balance] =
      "TERN_BALANCER_FLAGS=\"\(Self.store) --floating --listen 10.0.0.10:8443 --servers 10.0.0.11:6443\""

    let plan = try AdoptionPlan(units, stored: nil, floatingAddress: nil)

    let settings = try #require(plan.settings)
    #expect(
      plan.configuration == MachineConfiguration(kind: .master, name: "a", address: IPAddress("10.0.0.11")!))
    #expect(settings.masters.map(\.name) == ["a", "b"])
    #expect([settings.floatingAddress?.text, settings.externalEndpoint?.host] == ["10.0.0.10", nil])
    #expect([settings.podNetwork.text, settings.loadBalancerPool] == ["10.200.0.0/16", "10.0.0.192/27"])
    #expect(plan.storeAdditions == "")
    #expect(plan.notes.contains { $0.contains("unencrypted") })
  }

  @Test func `further flags and keys are kept`() throws {
    var units = master(
      "--audit-log-path=/var/lib/tern/audit --threads 4 --control-plane-endpoint lb.example:443")
    units.storeConfiguration =
      "repair = \"manual\" # why\n" + units.storeConfiguration
      + "min-version = \"1.3\"\n[nodes]\ncount = 3\n"
      + "[kubernetes]\naddress = \"127.0.0.1:6443\"\nreplicas = [\"127.0.0.1:16443\"]\n"

    let plan = try AdoptionPlan(units, stored: nil, floatingAddress: nil)

    #expect(
      plan.configuration.arguments == [
        .apiserver: ["--audit-log-path=/var/lib/tern/audit", "--threads", "4"]
      ])
    #expect(plan.settings?.externalEndpoint == ServerAddress(host: "lb.example", port: 443))
    #expect(
      plan.storeAdditions
        == "repair = \"manual\"\n[tls]\ndirectory = \"/var/lib/tern/certs\"\nmin-version = \"1.3\"\n")
  }

  @Test func `the layout of cluster.conf does not matter, nor that of an earlier attempt's store.conf`()
    throws
  {
    var units = master()
    units.storeConfiguration =
      "limits = { quota-bytes = '8GiB' }\n"
      + units.storeConfiguration.replacing("members", with: #""members""#)
    units.storeAdditions = "[limits] # Why.\nquota-bytes = '8GiB'"

    let plan = try AdoptionPlan(units, stored: nil, floatingAddress: nil)

    #expect(plan.storeAdditions == "[limits]\nquota-bytes = \"8GiB\"\n")
    units.storeAdditions = "[limits]\nquota-bytes = '9GiB'"
    #expect(refusal(units).contains("would be replaced"))
  }

  @Test(arguments: [
    ("--secure-port 443", "--secure-port must be 6443"), ("--cert-dir=/srv", "--cert-dir must be"),
    ("--encryption-provider-config /etc/keys.yaml", "must be /var/lib/tern/encryption.yaml"),
    ("--service-cluster-ip-range 10.96.0.0/12,fd00::/108", "--service-cluster-ip-range must be"),
    ("--oidc-username-prefix 'a b'", "quotes"), ("\"\nHTTPS_PROXY=\"x", "sets HTTPS_PROXY"),
  ])
  func `a flag that cannot be kept is refused`(flags: String, message: String) {
    #expect(refusal(master(flags)).contains(message))
  }

  @Test(arguments: [
    ("[tls]\ndirectory = \"/var/lib/tern/certs\"", "", "does not use TLS"),
    ("/var/lib/tern/certs", "/srv/certs", "[tls] must have"),
    ("12:2381\"", "12:2381\", priority = 1", "b must have"),
    ("11:2379", "11:4001", "a must have"),
    ("= \"/var/lib/tern\"", "= \"/srv\"", "must be in /var/lib/tern/a"),
    ("10.0.0.12:2380", "b.example:2380", "must be an IP address"),
  ])
  func `a store that would change is refused`(old: String, new: String, message: String) {
    var units = master()
    units.storeConfiguration = units.storeConfiguration.split(separator: old).joined(separator: new)

    #expect(refusal(units).contains(message))
  }

  @Test func `a later master takes the stored settings, and must agree with them`() throws {
    var stored = try #require(
      AdoptionPlan(master(), stored: nil, floatingAddress: IPAddress("10.0.0.10")).settings)

    #expect(try AdoptionPlan(master(), stored: stored, floatingAddress: nil).settings == stored)
    #expect(refusal(master(), stored: stored, address: "10.0.0.9").contains("floating address"))
    stored.podNetwork = CIDR("10.1.0.0/16")!
    #expect(refusal(master(), stored: stored).contains("pod network"))
  }

  @Test func `an encryption file that is not in use does not come into use`() {
    var units = master()
    units.encryption = "keys"

    #expect(refusal(units).contains("is not in use"))
  }

  @Test func `a node keeps its name, addresses and flags`() throws {
    var units = SeparateUnits(layout: MachineLayout(), name: "n")
    units.joined = ("n", "10.0.0.21,fd00::21")
    units.environments[.node] =
      "TERN_NODE_FLAGS=\"--kubelet-arg --max-pods=5 --container-runtime-endpoint /s\""

    let configuration = try AdoptionPlan(units, stored: nil, floatingAddress: nil).configuration

    #expect([configuration.address.text, configuration.runtimeEndpoint] == ["10.0.0.21", "/s"])
    #expect(
      configuration.arguments == [.node: ["--kubelet-arg", "--max-pods=5", "--node-ip=10.0.0.21,fd00::21"]])
  }
}
