import KubeClient
import KubeObject
import Testing

@testable import Addons

@Suite final class PlanTests {
  private var records: [AddonRecord] = []
  private var known: [String: Set<String>] = [:]
  private var masters = ["one", "two"]
  private var subfolders: Set<String> = []
  private var lostMounts: Set<String> = []
  private let discovery: Discovery

  init() throws {
    let text = """
      items:
      - versions:
        - version: v1
          resources:
          - {resource: configmaps, scope: Namespaced, responseKind: {kind: ConfigMap}}
          - {resource: namespaces, scope: Cluster, responseKind: {kind: Namespace}}
      """
    discovery = Discovery([try YAML.parse(Array(text.utf8))])
  }

  private var plan: ApplicationPlan { ApplicationPlan(records, discovery: discovery) }
  private var applied: [String] { plan.applies.map(\.entry.object.name) }
  private var pruned: [String] { plan.prunes.map(\.reference.name) }

  @discardableResult
  private func publish(_ files: [String: String]?, on master: String = "one", isQuiet: Bool = true)
    -> PublicationPlan
  {
    let view = FolderView(
      master: master, files: files?.mapValues(parsed), known: known[master] ?? [], isQuiet: isQuiet,
      subfolders: subfolders, lostMounts: lostMounts)
    let plan = PublicationPlan(view, records: records, masters: masters)
    known[master] = plan.known
    for record in plan.writes { records = records.filter { $0.name != record.name } + [record] }
    return plan
  }

  @Test func `an object is pruned once the folder is quiet, unless it has moved`() {
    publish(["x": configMaps("a", "b")])
    let moved = ["y": configMaps("a, namespace: default")]

    publish(moved, isQuiet: false)
    #expect(pruned == [])
    publish(moved)

    #expect(applied == ["a"] && pruned == ["b"])
  }

  @Test(arguments: ["", "a: [", "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a"])
  func `a broken file holds back all pruning, but no addition`(text: String) {
    publish(["x": configMaps("ab"), "y": configMaps("c")])

    let problems = publish(["x": text, "z": configMaps("d")]).problems
    #expect(problems["x"]?.line != nil)
    #expect(applied == ["ab", "c", "d"] && pruned == [])

    publish(["x": configMaps("ab"), "z": configMaps("d")])
    #expect(pruned == ["c"])
  }

  @Test(arguments: ["x", "renamed"])
  func `a file that is cut off after a bracket prunes nothing`(name: String) {
    publish(["x": configMaps("a", "b")])
    let text = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}"

    #expect(publish([name: text]).problems[name]?.line == 3)
    #expect(pruned == [])

    #expect(publish([name: text + "\n"]).problems[name]?.line == 3)
    #expect(pruned == [])

    publish([name: text + "\n# end\n"])
    #expect(pruned == ["b"])
  }

  @Test(arguments: [
    IngressAddon.manifest,
    "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n  namespace: team\ndata: {b: c}\n",
    configMaps("a") + "data:\n  z: |\n    one\n    two\n  b: c\n",
    "apiVersion: v1\nkind: Secret\nmetadata: {name: a}\nstringData:\n  z: |\n    one\n    two\n",
  ])
  func `a file that is cut at the end of any line changes nothing`(text: String) {
    publish(["x": text])
    let lines = text.split(separator: "\n").map { "\($0)\n" }

    for count in lines.indices {
      let plan = publish(["x": lines.prefix(count).joined()])
      #expect(plan.writes.isEmpty && plan.problems["x"] != nil, "after \(count) lines")
    }
  }

  @Test func `a record with sorted fields takes the order of one master's file`() {
    let sorted = "---\napiVersion: v1\ndata: {b: c}\nkind: ConfigMap\nmetadata: {name: a}\n"
    let text = configMaps("a") + "data: {b: c}\n"
    for master in masters { publish(["x": sorted], on: master) }

    #expect(publish(["x": text]).writes.count == 1)

    #expect(publish(["x": text]).writes.isEmpty)
    #expect(publish(["x": sorted], on: "two").writes.isEmpty)
    #expect(publish(["x": configMaps("a")]).problems["x"] != nil)
  }

  @Test func `a new version that is cut off is named with what it lacks`() {
    publish(["x": configMaps("a", "b", "c")])

    let plan = publish(["x": configMaps("a, labels: {version: two}", "new")])

    #expect(plan.writes.isEmpty && plan.problems["x"]?.message.contains("before ConfigMap b") == true)
  }

  @Test(arguments: [
    (["x": configMaps("a", "c")], ["b"]), (["x": configMaps("a", "d", "c")], ["b"]),
    (["x": configMaps("a", "b"), "y": configMaps("c")], []),
    (["x": configMaps("a", "b", "c, namespace: default")], []),
  ])
  func `removing, renaming and moving need no confirmation`(files: [String: String], gone: [String]) {
    publish(["x": configMaps("a", "b", "c")])

    #expect(publish(files).problems.isEmpty)
    #expect(pruned == gone)
  }

  @Test(arguments: ["x", "renamed"])
  func `a cut that looks like a rename of the last object prunes only when confirmed`(name: String) {
    publish(["x": configMaps("a", "b")])
    let text = configMaps("a", "inserted")

    let plan = publish([name: text])
    #expect(plan.writes.isEmpty && plan.problems[name]?.message.contains("before ConfigMap b") == true)

    publish([name: text + "# end\n"])
    #expect(pruned == ["b"])
  }

  @Test(arguments: ["x", "renamed"])
  func `a reordered file that is cut within a line prunes nothing`(name: String) {
    publish(["x": configMaps("a", "b")])

    let plan = publish([name: configMaps("b") + "data:\n  word: sav"])

    #expect(plan.problems[name]?.message.contains("before ConfigMap a") == true)
    #expect(pruned == [])
  }

  @Test(arguments: [(30080, true), (30081, false)])
  func `the last Service is renamed without confirmation if it keeps its node port`(port: Int, isTaken: Bool)
  {
    func service(_ name: String, _ port: Int) -> String {
      "apiVersion: v1\nkind: Service\nmetadata: {name: \(name)}\nspec: {ports: [{nodePort: \(port)}]}\n"
    }
    publish(["x": service("old", 30080)])

    publish(["x": service("new", port)])

    #expect(records.flatMap(\.retired).map(\.name) == (isTaken ? ["old"] : []))
  }

  @Test func `JSON that is cut between two objects prunes nothing`() {
    let lines = ["a", "b"].map {
      #"{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "\#($0)"}}\#n"#
    }
    publish(["x.json": lines.joined()])

    #expect(publish(["x.json": lines[0]]).problems["x.json"] != nil && pruned == [])
    #expect(publish(["x.json": "[\(lines[0])]"]).problems.isEmpty && pruned == ["b"])
  }

  @Test func `a file that only begins like a deleted one holds nothing back`() {
    publish(["x": configMaps("shared", "a"), "y": configMaps("shared", "b")])

    #expect(publish(["y": configMaps("shared", "b")]).problems.isEmpty)
    #expect(pruned == ["a"])
  }

  @Test func `an empty subfolder prunes only once it is deleted`() {
    subfolders = ["team/"]
    publish(["team/web/x": configMaps("a")])

    #expect(publish([:]).problems["team/"] != nil && pruned == [])

    subfolders = []
    publish([:])
    #expect(pruned == ["a"])
  }

  @Test(arguments: ["", "team/"])
  func `a lost mount prunes nothing, whatever it has covered`(mount: String) {
    publish(["team/x": configMaps("a")])
    lostMounts = [mount]

    #expect(publish(["team/y": configMaps("b")]).problems[mount] != nil && pruned == [])
  }

  @Test func `neither another master nor a lost folder removes an add-on`() {
    publish(["x": configMaps("a")])

    publish([:], on: "two")
    publish(nil)
    publish([:])

    #expect(applied == ["a"] && pruned == [])
  }

  @Test func `the later of two files counts until it is deleted`() {
    publish(["x": configMaps("a")])
    publish(["x": configMaps("b") + "# end\n"], on: "two")
    #expect(publish(["x": configMaps("a")]).writes.isEmpty && applied == ["b"])

    publish([:], on: "two")
    publish(["x": configMaps("a")])

    #expect(applied == ["a"] && pruned == ["b"])
  }

  @Test func `the copy of a master that has left keeps nothing`() {
    for master in masters { publish(["x": configMaps("a")], on: master) }
    masters = ["one"]

    publish([:])

    #expect(applied == [] && pruned == ["a"])
  }

  @Test func `namespaces come first, and conflicts and unknown kinds are named`() {
    let rest = """
      --- {apiVersion: v1, kind: Namespace, metadata: {name: team}}
      --- {apiVersion: x/v1, kind: X, metadata: {name: x}}
      --- {apiVersion: x/v1, kind: X, metadata: {name: z, annotations: {tern.dev/optional: 'true'}}}
      """

    publish(["x": configMaps("a"), "y": configMaps("a, labels: {b: c}") + rest])

    #expect(
      plan.applies.map(\.path) == ["/api/v1/namespaces/team", "/api/v1/namespaces/default/configmaps/a"])
    #expect(plan.problems["y"]?.compactMap(\.line) == [2, 6])
  }

  @Test(arguments: [
    ("Pod", "managedFields: [{manager: tern-addons}]", true),
    ("Pod", "managedFields: [{manager: helm}]", false),
    ("Pod", "annotations: {tern.dev/prune: 'false'}", false), ("Namespace", "", false),
    ("Namespace", "annotations: {tern.dev/prune: 'true'}", true),
  ])
  func `data and the objects of others are kept`(kind: String, metadata: String, isPruned: Bool) throws {
    let live = try YAML.parse(Array("{apiVersion: v1, kind: \(kind), metadata: {\(metadata)}}".utf8))
    #expect(ApplicationPlan.mayPrune(live) == isPruned)
  }
}
