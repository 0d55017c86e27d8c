import Foundation
import Host
import KubeClient
import KubeObject
import MachineState
import PKI
import TestSupport
import Testing

@testable import MachineCertificates
@testable import StoreCertificates

@Suite struct CARecordTests {
  private static let later: Int64 = 100
  private let (first, second): (TemporaryMaster, TemporaryMaster)
  private let record: CARecord

  init() throws {
    first = TemporaryMaster()
    try first.ensure()
    second = try first.joined()
    record = CARecord(generation: 1, files: try first.cas.files)
  }

  /// The records of trust, issue and finish, and the one after them.
  private func rotation() throws -> [CARecord] {
    var records = [
      try CARotation.beginning(record, ClusterCA.allCases, now: TemporaryMaster.start + Self.later)
    ]
    while let last = records.last, last.rotation != nil { records.append(try last.advanced()) }
    return records
  }

  @Test func `an arbiter's copy has the store's CA at each step of a rotation, and no other key`() throws {
    for record in try rotation() {
      let copy = try CARecord.parse(record.arbitersCopy.encoded())

      #expect(copy.generation == record.generation && copy.rotation == nil)
      #expect(try copy.files.issuer(of: .store).key.pem == record.files.issuer(of: .store).key.pem)
      #expect(copy.files.contents.keys.sorted() == ["certs/ca.crl", "certs/ca.crt", "certs/ca.key"])
    }
  }

  @Test func `an arbiter follows its copy, unless that is older than its keys`() throws {
    let copy = try rotation()[0].arbitersCopy
    func step(applied: Int64, inherited: Int64) -> CASharingStep {
      CASharingStep(
        arbitersCopy: copy, local: record.arbitersCopy.files, applied: applied, inherited: inherited)
    }

    #expect(step(applied: 0, inherited: 2) == .apply(copy) && step(applied: 1, inherited: 1) == .apply(copy))
    #expect(step(applied: 2, inherited: 1) == .confirm(2))
    #expect(step(applied: 0, inherited: 3) == .wait && step(applied: 3, inherited: 1) == .wait)
  }

  private func verifies(_ chain: [Certificate], _ bundle: [Certificate], as usage: Certificate.Usage) -> Bool
  {
    let result = chain[0].verify(
      against: bundle, between: Array(chain.dropFirst()), now: TemporaryMaster.start + Self.later,
      usage: usage)
    return (try? result.get()) != nil
  }

  private func trusts(_ master: TemporaryMaster, _ other: TemporaryMaster) throws -> Bool {
    let node = try Certificate.all(
      pem: SmallFile.read(other.layout.nodeDirectory + "/kubelet-client-current.pem"))
    let admin = try KubeConfig.load(path: other.layout.adminKubeconfig).identity?.certificate.read()
    let pairs: [([Certificate], ClusterCA)] = [
      (try other.certificates("certs/client.crt"), .store), (node, .kubernetes),
      (try Certificate.all(pem: admin ?? []), .kubernetes),
      (try other.certificates("kubernetes/front-proxy-client.crt"), .frontProxy),
    ]
    return try pairs.allSatisfy { verifies($0, try master.certificates($1.bundleFile), as: .client) }
  }

  @Test func `masters that are a step apart trust each other, and in the end nobody trusts the old CAs`()
    throws
  {
    let stale = try first.joined()
    let records = try rotation()
    #expect(records.map(\.rotation?.name) == ["trust", "issue", "finish", nil])

    for record in records {
      #expect(try CARecord.parse(record.encoded()) == record)
      for master in [first, second] {
        try master.apply(record, after: Self.later)
        #expect(try master.step(record) == .confirm(record.generation))
        #expect(try trusts(first, second) && trusts(second, first))
      }
    }

    for ca in ClusterCA.allCases {
      let bundle = try first.certificates(ca.bundleFile)
      #expect(bundle.count == 1 && !record.files.bundle(of: ca).has(bundle[0]))
    }
    #expect(try !trusts(first, stale))
    // A program that has read only the old bundle still verifies the API server, also after a renewal.
    try first.issuer(after: Self.later).renewingAll()
    let chain = try first.certificates("kubernetes/apiserver.crt")
    #expect(verifies(chain, record.files.bundle(of: .kubernetes), as: .server))
    #expect(verifies(chain, try first.certificates("kubernetes/ca.crt"), as: .server))
  }

  @Test func `a record whose next step would lock machines out is an error`() throws {
    var (trust, issue) = try (rotation()[0], rotation()[1])
    trust.rotation = .trust(nextKeys: [.store: try PrivateKey.generateP256().pem])
    issue.files.contents["certs/ca.key"] = record.files.contents["certs/ca.key"]

    for damaged in [trust, issue] { #expect(throws: CommandFailure.self) { try damaged.advanced() } }
  }

  @Test func `a master that has missed all steps catches up, and does not bring the old CAs back`() throws {
    let last = try #require(rotation().last)
    try first.apply(last, after: Self.later)

    #expect(try second.step(last) == .apply(last))
    try second.apply(last, after: Self.later)

    #expect(try trusts(first, second) && second.cas.files == last.files)
  }

  @Test func `a store from before a rotation gets the present CAs`() throws {
    let last = try #require(rotation().last)
    try first.apply(last, after: Self.later)
    #expect(try first.step(record) == .publish(CARecord(generation: last.generation + 1, files: last.files)))

    first.remove("certs/ca.generation")
    #expect(try first.step(record) == .publish(CARecord(generation: 2, files: last.files)))
  }

  /// The last record of a rotation whose CAs end before those that they replace.
  private func rotationAfterClockWasAhead() throws -> CARecord {
    var last = try CARotation.beginning(record, ClusterCA.allCases, now: TemporaryMaster.start - 365 * 86400)
    while last.rotation != nil { last = try last.advanced() }
    return last
  }

  @Test func `inherited CAs replace those of an earlier record, whatever their dates`() throws {
    let last = try rotationAfterClockWasAhead()
    try first.apply(last)

    let restored = try first.joined()

    #expect(
      try restored.step(record) == .publish(CARecord(generation: last.generation + 1, files: last.files)))
    #expect(try restored.step(last) == .apply(last))
  }

  @Test func `inherited CAs yield to those of a later record, whatever their dates`() throws {
    try first.apply(record)
    let joining = try first.joined()

    let last = try rotationAfterClockWasAhead()

    #expect(try joining.step(last) == .apply(last))
  }

  @Test(arguments: 0..<4) func `a master that is restored in a rotation goes on with its issuer`(step: Int)
    throws
  {
    let records = try rotation()
    try first.apply(records[step], after: Self.later)
    first.remove("certs/ca.generation")

    #expect(try first.step(records[step]) == .apply(records[step]))
    #expect(try first.step(records[0]) == (step == 0 ? .apply(records[0]) : .publish(records[1])))
    #expect(try first.step(records[1]) == (step <= 1 ? .apply(records[1]) : .publish(records[2])))
  }

  @Test func `an adopted master waits for the key of the store's CA, and then gets it`() throws {
    second.remove("certs/ca.key")
    #expect(try second.step(nil) == .wait)
    #expect(try first.step(nil) == .publish(record))

    #expect(try second.step(record) == .apply(record))
    for master in [first, second] { try master.apply(record) }

    #expect(try SharedKeys(reading: second.layout) == SharedKeys(reading: first.layout))
  }

  @Test func `revocations on two masters add up, and a revoked master gets a new key`() throws {
    var stored = record
    let victims = try [second, first].map { try $0.certificates("certs/client.crt")[0] }
    for (master, victim) in zip([first, second], victims) {
      var issuer = try master.issuer()
      issuer.storeOptions.revoking = [("victim.crt", [victim].pem)]
      _ = try issuer.ensure()
      guard case .publish(let next) = try master.step(stored) else { throw CommandFailure("not published") }
      stored = next
    }

    try first.apply(stored)

    let list = try RevocationList(parsing: first.read(CAFiles.revocations))
    #expect(victims.allSatisfy(list.contains))
    #expect(
      try first.certificates("certs/client.crt")[0].subjectPublicKeyInfo != victims[1].subjectPublicKeyInfo)
    #expect(try first.step(stored) == .confirm(3))
  }

  @Test func `only the cluster key opens a record, and one of format 1 still opens`() throws {
    let key = [UInt8](repeating: 7, count: 32)
    let sealed = try CAStore.seal(record, clusterKey: key)

    #expect(try CAStore.unseal(sealed, clusterKey: key) == record)
    #expect(sealed.firstRange(of: "ca.key".utf8) == nil)
    for (bytes, key) in [(sealed, key.dropLast() + [8]), (Array(sealed.prefix(14)), key), ([], key)] {
      #expect(throws: CommandFailure.self) { try CAStore.unseal(bytes, clusterKey: key) }
    }
    let fixture = try SmallFile.read(Checkout.root.path + "/Tests/Compatibility/formats/cas-1/record")
    let files = CAFiles(contents: ["certs/ca.crt": Array("bundle".utf8)])
    #expect(
      try CAStore.unseal(fixture, clusterKey: key)
        == CARecord(generation: 3, files: files, rotation: .issue(oldPins: [.store: "sha256:00"])))
  }

  @Test func `a node takes a bundle only from a CA that it trusts`() throws {
    let old = record.files.bundle(of: .kubernetes)
    let steps = try rotation().prefix(2).map { try PublishedBundle(of: $0.files) }
    let infos = try steps.map { try $0.updating([:], isRotating: true) }
    var edited = infos[0]
    edited.set("data", "tern.dev.ca-rotation", to: .string(steps[1].issuer.pem))

    let read = try (infos + [edited]).map { try #require(PublishedBundle(clusterInfo: $0)) }

    #expect(read.map { $0.isSigned(byOneOf: old) } == [true, false, false])
    #expect(read[1].isSigned(byOneOf: read[0].certificates))
    #expect(try steps[0].updating(infos[0], isRotating: true) == infos[0])
  }

  @Test func `nodes and namespaces without the bundle of a step are named`() throws {
    let (trust, issue) = try (
      PublishedBundle(of: rotation()[0].files), PublishedBundle(of: rotation()[1].files)
    )
    func node(_ name: String, _ state: String) -> JSONValue {
      ["metadata": ["name": .string(name), "annotations": ["tern.dev/ca-bundle": .string(state)]]]
    }
    let old = String(decoding: record.files.bundle(of: .kubernetes).pem, as: UTF8.self)

    let late = issue.laggards(
      nodes: [node("a", issue.digest), node("b", trust.digest), node("c", "waits")],
      rootCAs: [["metadata": ["namespace": "web"], "data": ["ca.crt": .string(old)]]])

    #expect(late == .init(required: ["node b", "node c \"waits\""], optional: ["kube-root-ca.crt in web"]))
    #expect(
      issue.laggards(nodes: [], rootCAs: [["metadata": ["namespace": "kube-system"]]]).required.count == 1)
    let info = try issue.updating([:], isRotating: true)
    #expect(PublishedBundle(clusterInfo: info)?.digest == issue.digest)
    #expect(try PublishedBundle(clusterInfo: issue.updating(info, isRotating: false)) == nil)
  }

  @Test func `a pod is optional only on a ready node that has done its own part of this step`() throws {
    let bundles = try rotation().map { try PublishedBundle(of: $0.files) }
    func isOptional(_ confirmed: PublishedBundle, ready: JSONValue) -> Bool {
      var node: JSONValue = ["status": ["conditions": [["type": "Ready", "status": ready]]]]
      node.set(
        "metadata", "annotations", "tern.dev/ca-bundle", to: .string(confirmed.confirmation(except: "/a")))
      let late = bundles[1].laggards(nodes: [node], rootCAs: [])
      return late.required.isEmpty && late.optional.count == 1
    }

    #expect(isOptional(bundles[1], ready: "True"))
    #expect(!isOptional(bundles[1], ready: "Unknown") && !isOptional(bundles[0], ready: "True"))
  }

  @Test func `the CA of another cluster is no earlier bundle`() throws {
    let bundles = try rotation().map { try PublishedBundle(of: $0.files) }

    #expect(bundles[0].supersedes(record.files.bundle(of: .kubernetes)))
    #expect(bundles[2].supersedes(bundles[1].certificates) && !bundles[1].supersedes(bundles[0].certificates))
    #expect(!bundles[0].supersedes(record.files.bundle(of: .store)) && !bundles[0].supersedes([]))
  }
}

extension MasterCertificates {
  fileprivate func renewingAll() throws {
    var issuer = self
    issuer.storeOptions.renewsAll = true
    _ = try issuer.ensure()
  }
}
