package import ArgumentParser

/// The subcommands that run on a node.
package enum NodeSubcommand {
  package static let node: any ParsableCommand.Type = NodeCommand.self
  package static let kubelet: any ParsableCommand.Type = KubeletCommand.self
  package static let proxy: any ParsableCommand.Type = ProxyCommand.self
  package static let nodeNetwork: any ParsableCommand.Type = NodeNetworkCommand.self
  package static let dns: any ParsableCommand.Type = DNSCommand.self
}
