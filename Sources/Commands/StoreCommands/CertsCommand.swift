import ArgumentParser
import StoreCertificates

struct CertsCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "certs", abstract: "List, create, renew or revoke TLS certificates, or rotate the CA.",
    usage: CertsArguments.usage,
    discussion: CertsArguments.discussion)

  @OptionGroup var arguments: CertsArguments

  @Option(
    help: ArgumentHelp(
      "Like `rotate`: take one step of replacing the CA.", discussion: CertsArguments.rotationHelp,
      valueName: "step"))
  var rotateCa: CertificateIssuer.RotationStep?

  func validate() throws { _ = try arguments.rotation(or: rotateCa) }

  func run() throws { try arguments.runForDirectory(rotateCa: arguments.rotation(or: rotateCa)) }
}

extension CertificateIssuer.RotationStep: ExpressibleByArgument {}
