import ControllerRuntime
import KubeObject
import KubeSchema
import KubeTypes
import Testing

@Suite struct StandInManagerTests {
  private let host = ManualHost(
    StandInManager(
      reconcilers: [
        Scripted(name: "pod-controller"), Scripted(name: "node-controller", watches: { $0.read(Node.self) }),
      ], seed: 1))

  private var watched: [String] { host.subscriptions.values.map(\.resource.resource).sorted() }

  private func lease(holder: String = "manager", age: Int64 = 0, annotation: String? = nil) -> Lease {
    Lease.with {
      $0.spec.holderIdentity = holder
      $0.spec.leaseDurationSeconds = 2
      $0.spec.renewTime = host.time.now.adding(seconds: -age)
      $0.metadata.annotations[StandInManager.controllersAnnotation] = annotation
    }
  }

  @Test func `it stops and drops its caches when a manager appears, and resumes when that falls silent`() {
    host.list([Lease]())
    host.lead()
    #expect(watched == ["leases", "nodes", "pods"])

    for _ in 0..<10 {
      host.put(lease())
      host.advance(by: .seconds(4))
      #expect(watched == ["leases"])
    }
    host.advance(by: .seconds(1))

    #expect(watched == ["leases", "nodes", "pods"])
  }

  @Test func `a released Lease leaves a standby manager time to take over`() {
    host.list([lease()])
    host.lead()

    host.put(lease(holder: ""))
    host.advance(by: .seconds(2))
    #expect(watched == ["leases"])
    host.advance(by: .seconds(1))

    #expect(watched.count == 3)
  }

  @Test func `a Lease that was left long ago does not delay the start`() {
    host.list([lease(age: 60)])

    host.lead()

    #expect(watched.count == 3)
  }

  @Test(arguments: [("manager", ["leases", "nodes"]), ("former-manager", ["leases"])])
  func `it runs what the current manager says that it leaves out`(author: String, expected: [String]) {
    host.list([lease(annotation: StandInManager.annotation(holder: author, controllers: ["pod-controller"]))])

    host.lead()

    #expect(watched == expected)
  }

  @Test func `a server that does not lead caches nothing`() {
    host.list([Lease]())

    #expect(watched == ["leases"])
  }
}
