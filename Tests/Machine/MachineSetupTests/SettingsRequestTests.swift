import Host
import KubeClient
import KubeObject
import MachineState
import Testing

@testable import MachineSetup

private func ip(_ text: String) -> IPAddress { IPAddress(text)! }

private func failure(_ body: () throws -> Any) -> String {
  do { return "no failure: \(try body())" } catch { return "\(error)" }
}

@Suite struct SettingsRequestTests {
  private let link = CIDR("10.0.0.11/24")
  private var settings = ClusterSettings(name: "c", masters: [.init(name: "m1", address: ip("10.0.0.11"))])
  private var request = SettingsRequest()

  init() {
    (settings.floatingAddress, settings.loadBalancerPool) = (ip("10.0.0.10"), "10.0.0.200-10.0.0.210")
  }

  @Test func `a cluster uses the addresses of its API, its masters and its pool`() {
    var original = settings
    original.externalEndpoint = ServerAddress(host: "10.0.0.9", port: 6443)
    let addresses = ["10.0.0.9", "10.0.0.10", "10.0.0.11", "10.0.0.12", "10.0.0.205"]

    let free = addresses.filter { !original.uses(ip($0)) }

    #expect(free == ["10.0.0.12"])
  }

  @Test(arguments: [("10.0.0.5-10.0.0.10", "the API's address"), ("10.0.0.11", "the address of m1")])
  mutating func `a pool with the API's or a master's address is refused, also by init`(
    pool: String, owner: String
  ) {
    request.loadBalancerPool = pool
    var choice = SettingsChoice()
    (choice.floatingAddress, choice.loadBalancerPool) = (ip("10.0.0.10"), pool)

    #expect(failure { try request.begun(on: settings, link: link) }.contains(owner))
    #expect(
      failure { try choice.applied(to: .init(name: "c", masters: []), master: settings.masters[0]) }.contains(
        owner))
  }

  @Test(arguments: [
    ("10.0.0.205", "the load balancer pool"), ("10.0.0.11", "the address of m1"),
    ("10.0.1.10", "masters' link"),
    ("10.0.0.255", "masters' link"), ("fd00::10", "masters' link"), ("10.244.0.9", "the pod network"),
  ])
  mutating func `a floating address that cannot work is refused`(address: String, cause: String) {
    request.endpoint = .floating(ip(address))

    #expect(failure { try request.begun(on: settings, link: link) }.contains(cause))
  }

  @Test mutating func `an overlap from earlier keeps no other setting from changing`() throws {
    (settings.loadBalancerPool, request.podsOnMasters) = ("10.0.0.0/24", .never)

    #expect(try request.begun(on: settings, link: link).podsOnMasters == .never)
  }

  @Test mutating func `a new address is served before it is published, and the old one until it is dropped`()
    throws
  {
    let both = [ip("10.0.0.10"), ip("10.0.0.9")]
    request.endpoint = .floating(both[1])

    let prepared = request.prepared(settings, link: link)
    let switched = request.switched(prepared)

    #expect(prepared.servedAddresses == both && prepared.floatingAddress == both[0])
    #expect(switched.servedAddresses == both && switched.floatingAddress == both[1])
    #expect(request.switched(request.prepared(switched, link: link)) == switched)
    #expect(try ClusterSettings.parse(switched.encoded()) == switched)
    request.endpoint = .floating(ip("10.0.0.8"))
    #expect(failure { try request.begun(on: switched, link: link) }.contains("--drop-old-address"))
    request.dropsOldAddress = true
    #expect(try request.begun(on: switched, link: link).servedAddresses == [both[1]])
  }

  @Test mutating func `an address of a former subnet is not kept`() {
    request.endpoint = .floating(ip("10.0.1.10"))

    let switched = request.switched(request.prepared(settings, link: CIDR("10.0.1.11/24")))

    #expect(switched.servedAddresses == [ip("10.0.1.10")] && switched.changingAddresses.isEmpty)
  }

  @Test mutating func `a load balancer is in the certificate before it is published`() {
    let server = ServerAddress(host: "lb.example", port: 443)
    request.endpoint = .external(server)

    let prepared = request.prepared(settings, link: link)
    let switched = request.switched(prepared)

    #expect(prepared.apiHosts == ["10.0.0.10", "lb.example"] && prepared.endpoint == settings.endpoint)
    #expect(
      switched.apiHosts == prepared.apiHosts && switched.endpoint == server && switched.apiNames.isEmpty)
  }

  @Test mutating func `a flag replaces those of its name, and the wiring cannot be shared`() throws {
    settings.flags[.apiserver] = ["--a=1", "--ab=1", "--c"]
    request.addedFlags = ["apiserver:--a=2", "apiserver:--a=x:y"].compactMap(SettingsRequest.Flag.init)
    request.removedFlags = ["apiserver:--c"].compactMap(SettingsRequest.Flag.init)
    #expect(try request.flags(after: settings.flags)[.apiserver] == ["--ab=1", "--a=2", "--a=x:y"])

    request.addedFlags = ["apiserver:--etcd-servers=x"].compactMap(SettingsRequest.Flag.init)

    #expect(failure { try request.begun(on: settings, link: link) }.contains("cannot be shared"))
  }

  @Test(arguments: ["", "--a", "master:--a", "node:--a", "apiserver:a", "apiserver:--", "apiserver:--a b"])
  func `what is no flag of a server is refused`(text: String) { #expect(SettingsRequest.Flag(text) == nil) }
}

@Suite struct MoveChoiceTests {
  private let present = MachineConfiguration(kind: .master, name: "m1", address: ip("10.0.0.11"))

  private func outcome(given: [String] = [], local: [String], routed: [String] = []) -> String {
    var settings = ClusterSettings(name: "c", masters: [.init(name: "m1", address: present.address)])
    settings.floatingAddress = ip("10.0.0.10")
    let choice = MoveChoice(given: given.map(ip), local: local.map(ip), routed: routed.map(ip))
    do { return try choice.applied(to: present, settings: settings) { _ in nil }.address.text } catch {
      return "\(error)"
    }
  }

  @Test func `the given address comes first, then the present one, and then that of a route`() {
    let local = ["10.0.0.11", "10.0.0.41", "fd00::41"]

    #expect(outcome(given: ["10.0.0.41"], local: local) == "10.0.0.41")
    #expect(outcome(local: local, routed: ["10.0.0.41"]) == "10.0.0.11")
    #expect(outcome(local: Array(local.dropFirst()), routed: ["fd00::41", "10.0.0.41"]) == "10.0.0.41")
  }

  @Test func `an address that cannot work is refused with its cause`() {
    #expect(outcome(given: ["10.0.0.42"], local: ["10.0.0.41"]).contains("no link"))
    #expect(outcome(given: ["fd00::41"], local: ["fd00::41"]).contains("family"))
    #expect(outcome(local: ["10.0.0.41"]).contains("--node-ip"))
    #expect(outcome(given: ["10.0.0.10"], local: ["10.0.0.10"]).contains("floating"))
    #expect(outcome(given: ["10.244.1.1"], local: ["10.244.1.1"]).contains("pod network"))
  }

  @Test func `an argument that would keep the old address is named`() {
    var adopted = present
    adopted.arguments[.node] = ["--node-ip=10.0.0.11,fd00::11"]
    let choice = MoveChoice(local: [ip("10.0.0.41")], routed: [ip("10.0.0.41")])

    #expect(
      failure { try choice.applied(to: adopted, settings: nil) { _ in nil } }.contains("--node-ip=10.0.0.11"))
  }

  @Test func `a lost address of the other family is replaced too`() throws {
    var dual = present
    dual.secondaryAddress = ip("fd00::11")

    let moved = try MoveChoice(local: [dual.address, ip("fd00::41")], routed: []).applied(
      to: dual, settings: nil
    ) { _ in
      ip("fd00::41")
    }

    #expect(moved.addresses == [dual.address, ip("fd00::41")])
  }
}
