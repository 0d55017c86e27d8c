import KubeObject
import Testing

@testable import APIServer

@Suite struct OwnEntryTests {
  private let server = KubernetesEndpoints.Server(address: IPAddress(.v4, 1), port: 6443)

  @Test func `a lease is given up once for each removal, and on stepping aside`() {
    let (listed, reported) = (ServerEntry(server.lease), ServerEntry(server.failureReport))
    var own = OwnEntry()

    let serving = [nil, listed, nil, nil, reported, reported, listed].map { own.record($0, isAside: false) }
    let aside = own.record(listed, isAside: true)

    #expect(serving == [false, false, true, false, true, false, false] && aside)
  }

  @Test func `an entry that was deleted before it was read is written again`() {
    var own = OwnEntry()

    own.recordDeletion()

    #expect([own.record(nil, isAside: false), own.record(nil, isAside: false)] == [true, false])
  }
}
