import APIServer
import ArgumentParser

/// The flags of `tern apiserver` for admission.
struct AdmissionFlags: ParsableArguments {
  func apply(to options: inout APIServerOptions) throws {}
}
