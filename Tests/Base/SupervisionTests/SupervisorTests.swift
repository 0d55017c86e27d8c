import Glibc
import Host
import Logging
import Testing

@testable import Supervision

private enum Script: String {
  case first, second
}

/// Runs shell scripts. The test process keeps its own signals, so it looks for exits every 10 ms.
private struct ScriptSupervisor: Supervisor {
  var children: ChildProcesses<Script>
  let scripts: [Script: String]
  let directory: String
  var isDone: (ScriptSupervisor) -> Bool = { _ in false }
  var hangTimeouts: [Script: Duration] = [:]
  var hanging: [Script] = []
  var exits: [ChildProcess.Termination] = []

  var nextInspection: Duration? { Clocks.uptime + .milliseconds(10) }

  mutating func start(_ script: Script) {
    var options = ChildOptions()
    options.program = "/bin/sh"
    options.hangTimeout = hangTimeouts[script]
    children.start(script, arguments: ["-c", "cd \(directory); " + scripts[script]!], options: options)
  }

  mutating func handle(_ exit: ChildProcesses<Script>.Exit) { exits.append(exit.termination) }
  mutating func hung(_ script: Script) { hanging.append(script) }
  func inspect() -> Bool { !isDone(self) }
  func has(_ file: String) -> Bool { access(directory + "/" + file, F_OK) == 0 }
}

@Suite final class SupervisorTests {
  private let directory = "/tmp/tern-supervisor-\(UInt64.random(in: 0 ... .max))"
  private var signals: [Int32] = [-1, -1]

  init() throws {
    try Directories.create(directory)
    try #require(pipe(&signals) == 0 && fcntl(signals[0], F_SETFL, O_NONBLOCK) == 0)
  }

  deinit {
    for name in (try? Directories.names(in: directory)) ?? [] { unlink(directory + "/" + name) }
    rmdir(directory)
    for end in signals { close(end) }
  }

  private func supervisor(_ scripts: [Script: String]) -> ScriptSupervisor {
    let logger = Logger(label: "") { _ in SwiftLogNoOpLogHandler() }
    return ScriptSupervisor(
      children: ChildProcesses(
        Array(scripts.keys), signals: signals[0], runDirectory: directory, logger: logger),
      scripts: scripts, directory: directory)
  }

  private func send(_ signal: Int32) { #expect(write(signals[1], [UInt8(signal)], 1) == 1) }

  /// Stands in for SIGCHLD until the group has stopped.
  private func stop(
    _ supervisor: inout ScriptSupervisor, groups: [[Script]] = [[.second], [.first]], timeout: Duration,
    others: [Script: Duration] = [:], isAsked: Bool
  ) -> Bool {
    var ticker = self.supervisor([
      .first: "while printf '\\21'; do sleep 0.02; done >/proc/\(getpid())/fd/\(signals[1])"
    ])
    ticker.start(.first)
    defer {
      ticker.children.signal(.first, SIGKILL)
      for process in ticker.children.schedule.processes { waitpid(process, nil, 0) }
    }
    return supervisor.children.stop(groups, isAsked: isAsked) { others[$0] ?? timeout }
  }

  @Test func `a child that exits is started again`() {
    var supervisor = supervisor([.first: "exit 3"])
    supervisor.isDone = { $0.exits.count == 2 }

    let request = supervisor.supervise()

    #expect(request == nil && supervisor.exits == [.code(3), .code(3)] && !supervisor.has("first.pid"))
  }

  @Test func `a child that falls silent is killed, and one that sends heartbeats is not`() {
    var supervisor = supervisor([
      .first: "echo >&3; exec sleep 3600", .second: "while echo >&3; do sleep 0.1; done",
    ])
    supervisor.hangTimeouts = [.first: .seconds(1), .second: .seconds(2)]
    supervisor.isDone = { !$0.exits.isEmpty }

    _ = supervisor.supervise()

    #expect(supervisor.hanging == [.first] && supervisor.exits == [.init(waitStatus: SIGKILL)])
    let isResponsive = supervisor.children.isResponsive(.second)
    #expect(isResponsive)
    _ = stop(&supervisor, timeout: .zero, isAsked: true)
  }

  @Test func `a process is silent while one of its pulses is`() throws {
    let pipe = try #require(HeartbeatPipe())
    let heartbeat = Heartbeat(descriptor: pipe.writeEnd)
    let lively = heartbeat.makePulse()
    var stuck: Heartbeat.Pulse? = heartbeat.makePulse()

    lively.beat()
    stuck?.beat()
    #expect(pipe.drain())
    lively.beat()
    lively.beat()
    #expect(!pipe.drain())
    stuck = nil
    lively.beat()

    #expect(pipe.drain())
  }

  @Test func `a wait of more than 24 days is cut to what poll takes`() {
    let timeouts = [.seconds(-1), .microseconds(1), .seconds(25 * 86_400)].map(
      ChildProcesses<Script>.pollTimeout)

    #expect(timeouts == [0, 1, .max])
  }

  @Test func `a request to stop ends the loop before anything is started`() {
    var supervisor = supervisor([.first: "exit 3"])
    send(SIGINT)

    let request = supervisor.supervise()

    #expect(request == SIGINT && supervisor.children.schedule.processes.isEmpty)
  }

  @Test func `a group is stopped when the one before it has ended`() throws {
    func script(_ name: String, delay: Double) -> String {
      "trap 'sleep \(delay); echo \(name) >>order; exit' TERM; : >\(name); while :; do sleep 0.02; done"
    }
    var supervisor = supervisor([.first: script("a", delay: 0), .second: script("b", delay: 0.2)])
    supervisor.isDone = { $0.has("a") && $0.has("b") }
    _ = supervisor.supervise()

    let isAsked = stop(&supervisor, timeout: .seconds(600), isAsked: false)

    #expect(try SmallFile.readText(directory + "/order") == "b\na\n")
    #expect(!isAsked)
  }

  @Test func `only the slow child of a group outlasts the timeout`() {
    var supervisor = supervisor([
      .first: "trap '' TERM; : >a; exec sleep 3600",
      .second: "trap '' TERM; until [ -e first.pid ]; do sleep 0.02; done; : >b; "
        + "while [ -e first.pid ]; do sleep 0.02; done; : >finished",
    ])
    supervisor.isDone = { $0.has("a") && $0.has("b") }
    _ = supervisor.supervise()

    _ = stop(
      &supervisor, groups: [[.first, .second]], timeout: .zero, others: [.second: .seconds(600)],
      isAsked: true)

    #expect(supervisor.has("finished"))
  }

  @Test(arguments: [false, true])
  func `the timeout or a second request kills a child that ignores SIGTERM`(asksAgain: Bool) {
    var supervisor = supervisor([.second: "trap '' TERM; : >ready; exec sleep 3600"])
    supervisor.isDone = { $0.has("ready") }
    _ = supervisor.supervise()
    if asksAgain { send(SIGTERM) }

    let isAsked = stop(&supervisor, timeout: asksAgain ? .seconds(3600) : .milliseconds(50), isAsked: true)

    #expect(isAsked && supervisor.children.schedule.processes.isEmpty && !supervisor.has("second.pid"))
  }
}
