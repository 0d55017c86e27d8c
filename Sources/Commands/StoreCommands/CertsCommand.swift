import ArgumentParser
import StoreCertificates

struct CertsCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "certs", abstract: "Create or renew the TLS certificates of a cluster.",
    discussion: CertsArguments.discussion)

  @OptionGroup var arguments: CertsArguments

  @Option(
    help: ArgumentHelp(
      "Take one step of replacing the CA.", discussion: CertsArguments.rotationHelp, valueName: "step"))
  var rotateCa: CertificateIssuer.RotationStep?

  func run() throws { try arguments.runForDirectory(rotateCa: rotateCa) }
}

extension CertificateIssuer.RotationStep: ExpressibleByArgument {}
