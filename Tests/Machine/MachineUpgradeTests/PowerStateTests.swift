import HostNetworking
import KubeObject
import KubeTypes
import Testing

@testable import MachineUpgrade

private func node(_ annotations: [String: String], readyIn boot: String? = nil) -> Node {
  var json: JSONValue = ["metadata": ["name": "a"]]
  for (key, value) in annotations { json.set("metadata", "annotations", key, to: .string(value)) }
  if let boot {
    json.set("status", "conditions", to: [["type": "Ready", "status": "True"]])
    json.set("status", "nodeInfo", "bootID", to: .string(boot))
  }
  return Node(json)
}

@Suite struct PowerStateTests {
  private var state = PowerState(boot: "b1")

  init() { state.respond(to: "r", ticket: "t", obstacle: nil, at: .seconds(100)) }

  @Test mutating func `a request is accepted once`() {
    let request = PowerRequest(.reboot, answering: state.report)

    let actions = [state.accept(request, at: .seconds(160)), state.accept(request, at: .seconds(160))]

    #expect(actions == [.reboot, nil] && state.report.progress == .rebooting)
  }

  @Test(arguments: [("reboot b0 t", 100), ("reboot b1 other", 100), ("poweroff b1 t last 60", 161)])
  mutating func `a request of another boot, or with an unknown or old ticket, is void`(
    text: String, time: Int
  ) throws {
    let request: PowerRequest = try #require(PowerRequest(text))

    let action = state.accept(request, at: .seconds(time))

    #expect(action == nil && state.report.progress == nil)
  }

  @Test mutating func `a second command's ticket does not void the first one's`() {
    let request = PowerRequest(.powerOff(.last, seconds: 60), answering: state.report)
    state.respond(to: "r2", ticket: "t2", obstacle: nil, at: .seconds(101))

    let action = state.accept(PowerRequest(request.text), at: .seconds(102))

    #expect(action == request.action && state.report.progress == .stopping)
  }

  @Test(arguments: ["", "reboot b1", "halt b1 t", "poweroff b1 t soon 5", "poweroff b1 t last 99999999999"])
  func `a malformed request is none`(text: String) { #expect(PowerRequest(text) == nil) }

  @Test func `the formats stay readable, and a report cannot steer a terminal`() {
    let text =
      #"{"boot":"b","response":"r","ticket":"t","progress":"stopped","failure":"a\u001b[2Jb","new":1}"#

    let report = PowerReport(text)

    #expect(report?.progress == .stopped && report?.ticket == "t" && report?.failure == "a[2Jb")
    #expect(PowerReport(state.report.text) == state.report && PowerReport("{}") == nil)
    #expect(PowerRequest("poweroff b t first 90")?.action == .powerOff(.first, seconds: 90))
  }

  private mutating func removals(marked boot: String, readyIn ready: String?, at time: Int = 100) -> [String]
  {
    let marked = node([PowerKey.report: state.report.text, PowerKey.shutdown: boot], readyIn: ready)
    return state.changes(to: marked, at: .seconds(time)).filter { $0.value == nil }.keys.sorted()
  }

  @Test mutating func `the mark of a shutdown goes when the next boot is ready`() {
    let found = [nil, "b0", "b1"].map { (ready: String?) in removals(marked: "b0", readyIn: ready) }

    #expect(found == [[], [], [PowerKey.shutdown]])
  }

  @Test mutating func `the mark of a shutdown that has missed the machine goes with its tickets`() {
    let found = [100, 160, 161].map { (time: Int) in removals(marked: "b1", readyIn: "b1", at: time) }

    #expect(found == [[], [], [PowerKey.shutdown]])
  }

  @Test mutating func `a request that was not accepted is removed`() {
    let void = node([PowerKey.report: state.report.text, PowerKey.request: "poweroff b1 old first 60"])

    let changes = state.changes(to: void, at: .seconds(100))

    #expect(changes == [PowerKey.request: String?.none])
  }

  @Test mutating func `masters wait for a machine until it has stopped, has failed or is lost`() {
    func current() -> Node {
      node([PowerKey.report: state.report.text, PowerKey.request: "poweroff b1 t first 60"])
    }
    #expect(current().isStopping(in: .first) && !current().isStopping(in: .last))
    #expect(!current().with { $0.metadata.labels[NodeSilence.label] = "lost" }.isStopping(in: .first))

    state.report.progress = .stopped
    #expect(!current().isStopping(in: .first))
    (state.report.progress, state.report.failure) = (nil, "refused")
    #expect(!current().isStopping(in: .first))
  }
}
