import APIServer
import ArgumentParser

/// The flags of `tern apiserver` for aggregation.
struct AggregationFlags: ParsableArguments {
  func apply(to options: inout APIServerOptions) throws {}
}
