import APIServer
import ArgumentParser
import ComponentSupport
import TLS

/// Flags of kube-apiserver that kubeadm and hardening guides set. Those for which Tern has only one behaviour
/// accept only that value.
struct CompatibilityFlags: ParsableArguments {
  enum TLSVersion: String, ExpressibleByArgument, CaseIterable {
    case v12 = "VersionTLS12"
    case v13 = "VersionTLS13"
  }

  @Option(help: ArgumentHelp("Lowest TLS version that clients may use.", valueName: "version"))
  var tlsMinVersion = TLSVersion.v12

  @Option(
    help: ArgumentHelp("Comma-separated IANA names of the cipher suites for TLS 1.2.", valueName: "suites"))
  var tlsCipherSuites: [String] = []

  @Option(
    defaultAsFlag: true, parsing: .next,
    help: ArgumentHelp(
      "Privileged containers are allowed unless Pod Security forbids them.", valueName: "true"))
  var allowPrivileged: BooleanArgument?

  @Option(
    defaultAsFlag: true, parsing: .next,
    help: ArgumentHelp("A token is valid only while its service account exists.", valueName: "true"))
  var serviceAccountLookup: BooleanArgument?

  @Option(
    defaultAsFlag: BooleanArgument.unlistedTrue, parsing: .next,
    help: ArgumentHelp("There is no /debug/pprof, so only --profiling=false is accepted.", valueName: "false")
  )
  var profiling: BooleanArgument?

  @Option(
    name: [.customLong("v"), .customShort("v")],
    help: ArgumentHelp("Verbosity. From 4, the log level is debug.", valueName: "level"))
  var verbosity: UInt8 = 0

  func apply(to options: inout APIServerOptions) throws {
    try Self.require(
      allowPrivileged, "--allow-privileged", is: true, "enforce the Pod Security level baseline")
    try Self.require(serviceAccountLookup, "--service-account-lookup", is: true, "remove the flag")
    try Self.require(profiling, "--profiling", is: false, "profile the process with perf")
    let suites = tlsCipherSuites.flatMap { $0.split(separator: ",").map(String.init) }
    if tlsMinVersion == .v13 || !suites.isEmpty {
      options.tlsProtocols = TLSProtocols(minimum: tlsMinVersion == .v13 ? .v13 : .v12, cipherSuites: suites)
    }
  }

  private static func require(_ value: BooleanArgument?, _ flag: String, is wanted: Bool, _ advice: String)
    throws
  {
    try value?.validate(flag)
    guard let value, value.isTrue != wanted else { return }
    throw ValidationError("\(flag)=\(!wanted) is not supported; \(advice) instead")
  }
}
