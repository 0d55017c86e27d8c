import APIServer
import ArgumentParser

/// The flags of `tern apiserver` for priority and fairness.
struct FlowControlFlags: ParsableArguments {
  func apply(to options: inout APIServerOptions) throws {}
}
