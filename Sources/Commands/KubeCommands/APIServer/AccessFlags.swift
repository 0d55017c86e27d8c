import APIServer
import ArgumentParser
import KubeAccess

/// The flags of `tern apiserver` for authentication and authorization.
struct AccessFlags: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      "Allow unauthenticated requests as system:anonymous. Always off with AlwaysAllow.",
      valueName: "true|false"))
  var anonymousAuth = true

  @Option(
    help: ArgumentHelp(
      "Comma-separated list of authorizers: Node, RBAC, AlwaysAllow.", valueName: "modes"))
  var authorizationMode = "Node,RBAC"

  @OptionGroup var requestHeader: RequestHeaderFlags

  func apply(to options: inout APIServerOptions) throws {
    options.access.requestHeader = try requestHeader.options()
    let modes = authorizationMode.split(separator: ",", omittingEmptySubsequences: false)
    options.access.authorizationModes = modes.compactMap { AuthorizationMode(rawValue: String($0)) }.filter {
      $0 != .webhook
    }
    guard options.access.authorizationModes.count == modes.count else {
      throw ValidationError(
        "--authorization-mode: '\(authorizationMode)' is not supported; "
          + "valid modes are Node, RBAC and AlwaysAllow")
    }
    // As upstream: else the cluster would be anybody's who reaches the port.
    options.access.allowsAnonymous =
      anonymousAuth && !options.access.authorizationModes.contains(.alwaysAllow)
  }
}
