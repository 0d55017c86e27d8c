import ArgumentParser

/// The value of `--cloud-provider`. As in Kubernetes, no cloud's provider is built in.
package enum CloudProviderArgument: String, CaseIterable, ExpressibleByArgument, Sendable {
  case external
}
