import ArgumentParser
import CloudController
import CommandSupport
import Configuration
import Host
import Logging
import MachineState

struct SettingsCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "settings",
    abstract: "Show or change the settings that all masters share.",
    discussion: """
      Run it as root on a master. It prints the settings as JSON. Each master applies a change at once, or when \
      it returns. The address ranges, the network mode and the API's address cannot be changed.
      """)

  @Option(
    help: ArgumentHelp(
      "Whether masters get pods without a toleration: always, never, or auto for as long as there is no node.",
      valueName: "when"))
  var podsOnMasters: String?

  @Option(
    help: ArgumentHelp(
      """
      Comma-separated addresses for Services of type LoadBalancer, each a CIDR, FIRST-LAST or one address. \
      An empty value means none.
      """, valueName: "ranges"))
  var loadBalancerPool: String?

  private var pods: ClusterSettings.PodsOnMasters? {
    podsOnMasters.flatMap(ClusterSettings.PodsOnMasters.init)
  }

  func validate() throws {
    if let podsOnMasters, pods == nil {
      throw ValidationError("--pods-on-masters: expected auto, always or never, not '\(podsOnMasters)'")
    }
    do { _ = try AddressPool(loadBalancerPool ?? "") } catch {
      throw ValidationError("--load-balancer-pool: \(error)")
    }
  }

  func run() async throws {
    let logger = Logger(
      label: "tern.settings", name: "settings", LogConfiguration(level: .warning, format: .text))
    let settings = try await Machine.load(.master, logger: logger).withStore { client in
      try await SettingsStore(client).update { present in
        guard var settings = present else {
          throw CommandFailure("the store has no settings yet. Run `tern init` or `tern adopt` again.")
        }
        settings.podsOnMasters = pods ?? settings.podsOnMasters
        if let loadBalancerPool {
          settings.loadBalancerPool = loadBalancerPool.isEmpty ? nil : loadBalancerPool
        }
        return settings
      }
    }
    StandardOutput.print(String(decoding: settings.encoded(), as: UTF8.self))
  }
}
