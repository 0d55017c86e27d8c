package import ArgumentParser
import NodeSupervisor

/// The subcommands that run on a node.
package enum NodeSubcommand {
  package static let node: any ParsableCommand.Type = NodeCommand.self
  package static let kubelet: any ParsableCommand.Type = KubeletCommand.self
  package static let proxy: any ParsableCommand.Type = ProxyCommand.self
  package static let nodeNetwork: any ParsableCommand.Type = NodeNetworkCommand.self
  package static let dns: any ParsableCommand.Type = DNSCommand.self

  /// Returns why a component would refuse the arguments that this parsed `tern node` passes on, or nil.
  package static func problem(withComponentsOf parsed: any ParsableCommand) throws -> String? {
    guard let node = parsed as? NodeCommand else { return nil }
    var plan = try node.real.plan()
    // The node supplies this when it runs. Parsing does not open the file.
    plan.kubeconfig = "kubeconfig"
    for component in plan.components {
      let passed = plan.extraArguments[component, default: []]
      guard !passed.isEmpty else { continue }
      let command: any ParsableCommand.Type =
        switch component {
        case .kubelet: kubelet
        case .proxy: proxy
        case .dns: dns
        case .nodeNetwork: nodeNetwork
        }
      do { _ = try command.parse(Array(plan.arguments(of: component).dropFirst())) } catch {
        let flag = "--\(component.rawValue)-arg"
        let message =
          command.message(for: error).split(separator: "\n").first ?? "it would only print its help"
        // k3s takes the component's flag without its dashes.
        let bare = passed.first { !$0.hasPrefix("-") && message.contains("'\($0)'") }
        return "\(flag): \(message)" + (bare.map { ". Write \(flag)=--\($0)" } ?? "")
      }
    }
    return nil
  }
}
