import ArgumentParser
import CommandSupport
import Glibc
import Host
import MachineState
import NodeSupervisor
import NodeWatchdog
import SelfFencing

struct WatchdogCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "watchdog",
    abstract: "Reboot this machine when it is cut off, so that its StatefulSets and volumes can move.",
    discussion: """
      The unit tern-watchdog.service runs it, as root. It arms the kernel's watchdog, and promises on the Node to \
      feed it only while it reaches the API or one of its witnesses, which are two or three other nodes. When those \
      attest a long enough silence, the Node gets the out-of-service taint.

      On SIGTERM it withdraws the promise and disarms the watchdog, and keeps running until an API server allows \
      that. If it is killed, the machine reboots.
      """)

  @Option(help: ArgumentHelp("The watchdog, as /dev/watchdogN.", valueName: "file"), completion: .file())
  var device = "/dev/watchdog0"

  @Option(help: ArgumentHelp("How long the machine may be cut off before it reboots.", valueName: "seconds"))
  var timeoutSeconds = 15

  @Flag(help: "Promise even if all witnesses are masters. The loss of those machines then reboots this one.")
  var allowOnlyMasters = false

  @OptionGroup var log: LoggingOptions

  func validate() throws {
    guard FencingPromise.timeouts.contains(timeoutSeconds) else {
      throw ValidationError("--timeout-seconds must be from 5 to 600, not \(timeoutSeconds)")
    }
  }

  func run() async throws {
    guard geteuid() == 0 else {
      throw CommandFailure(
        "`tern watchdog` needs root. Run `sudo systemctl enable --now tern-watchdog`.", status: .usage)
    }
    let state = NodeState(directory: MachineLayout().nodeDirectory)
    var plan = NodePlan()
    if state.hasJoined { try state.complete(&plan) }
    guard let name = plan.nodeName else {
      throw CommandFailure(
        "this machine belongs to no cluster. Run `tern join` first.", status: .configuration)
    }
    let process = WatchdogProcess(
      nodeName: name, kubeconfig: plan.kubeconfig, device: device, timeout: timeoutSeconds,
      allowsOnlyMasters: allowOnlyMasters, logger: log.logger(name: "watchdog"))
    try await process.run()
  }
}
