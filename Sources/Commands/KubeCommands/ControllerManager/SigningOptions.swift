import ArgumentParser
import CommandSupport
import ComponentSupport
import CoreControllers
import Host
import PKI

/// The keys and certificates of the controller manager.
struct SigningOptions: ParsableArguments {
  @Option(
    name: .customLong("root-ca-file"),
    help: ArgumentHelp(
      "CA bundle that is published in every namespace. Defaults to the kubeconfig's.", valueName: "file"),
    completion: .file())
  var rootCAFile: String?

  @Option(
    help: ArgumentHelp("Private key for the tokens in service account Secrets.", valueName: "file"),
    completion: .file())
  var serviceAccountPrivateKeyFile: String?

  @Option(
    help: ArgumentHelp("CA certificate of all signers of certificate signing requests.", valueName: "file"),
    completion: .file())
  var clusterSigningCertFile: String?

  @Option(help: Self.key, completion: .file()) var clusterSigningKeyFile: String?

  @Option(help: Self.certificate("kubelet-serving"), completion: .file())
  var clusterSigningKubeletServingCertFile: String?

  @Option(help: Self.key, completion: .file()) var clusterSigningKubeletServingKeyFile: String?

  @Option(help: Self.certificate("kube-apiserver-client-kubelet"), completion: .file())
  var clusterSigningKubeletClientCertFile: String?

  @Option(help: Self.key, completion: .file()) var clusterSigningKubeletClientKeyFile: String?

  @Option(help: Self.certificate("kube-apiserver-client"), completion: .file())
  var clusterSigningKubeApiserverClientCertFile: String?

  @Option(help: Self.key, completion: .file()) var clusterSigningKubeApiserverClientKeyFile: String?

  @Option(help: Self.certificate("legacy-unknown"), completion: .file())
  var clusterSigningLegacyUnknownCertFile: String?

  @Option(help: Self.key, completion: .file()) var clusterSigningLegacyUnknownKeyFile: String?

  @Option(help: ArgumentHelp("Longest validity of a signed certificate.", valueName: "duration"))
  var clusterSigningDuration: DurationArgument = 31_536_000

  private static var key: ArgumentHelp { ArgumentHelp("Private key of that CA.", valueName: "file") }

  private static func certificate(_ signer: String) -> ArgumentHelp {
    ArgumentHelp("CA certificate of the signer kubernetes.io/\(signer).", valueName: "file")
  }

  /// The files of CAs that can change. A pipe can be read only once, and is left out.
  var caFiles: [String] {
    let files = [
      rootCAFile, clusterSigningCertFile, clusterSigningKeyFile, clusterSigningKubeletServingCertFile,
      clusterSigningKubeletServingKeyFile, clusterSigningKubeletClientCertFile,
      clusterSigningKubeletClientKeyFile,
      clusterSigningKubeApiserverClientCertFile, clusterSigningKubeApiserverClientKeyFile,
      clusterSigningLegacyUnknownCertFile, clusterSigningLegacyUnknownKeyFile,
    ]
    return files.compactMap(\.self).filter { FileStatus.kind(of: $0) == .regular }
  }

  func settings() throws -> CoreControllerSettings {
    var settings = CoreControllerSettings()
    if let rootCAFile { settings.caBundle = try CredentialFile.bundle(rootCAFile, flag: "--root-ca-file") }
    settings.tokenSigningKey = try serviceAccountPrivateKeyFile.map {
      try CredentialFile.key($0, flag: "--service-account-private-key-file")
    }
    guard clusterSigningDuration.wholeSeconds > 0 else {
      throw ValidationError("--cluster-signing-duration must be positive")
    }
    settings.signingDuration = clusterSigningDuration.duration
    settings.serialNumberSeed = SecureRandom.bytes(32)
    settings.signers[.kubeletServing] = try Self.authority(
      "kubelet-serving-", clusterSigningKubeletServingCertFile, clusterSigningKubeletServingKeyFile)
    settings.signers[.kubeletClient] = try Self.authority(
      "kubelet-client-", clusterSigningKubeletClientCertFile, clusterSigningKubeletClientKeyFile)
    settings.signers[.apiServerClient] = try Self.authority(
      "kube-apiserver-client-", clusterSigningKubeApiserverClientCertFile,
      clusterSigningKubeApiserverClientKeyFile)
    settings.signers[.legacyUnknown] = try Self.authority(
      "legacy-unknown-", clusterSigningLegacyUnknownCertFile, clusterSigningLegacyUnknownKeyFile)
    if let authority = try Self.authority("", clusterSigningCertFile, clusterSigningKeyFile) {
      guard settings.signers.isEmpty else {
        throw ValidationError(
          "--cluster-signing-cert-file cannot be combined with the files of single signers")
      }
      settings.setSigningAuthority(authority)
    }
    return settings
  }

  private static func authority(
    _ signer: String, _ certificateFile: String?, _ keyFile: String?
  ) throws -> CertificateAuthority? {
    let flags = (
      certificate: "--cluster-signing-\(signer)cert-file", key: "--cluster-signing-\(signer)key-file"
    )
    guard certificateFile != nil || keyFile != nil else { return nil }
    guard let certificateFile, let keyFile else {
      throw ValidationError("\(flags.certificate) and \(flags.key) must be given together")
    }
    // During a rotation the file holds the old CA and the new one.
    let bundle = try CredentialFile.certificates(certificateFile, flag: flags.certificate)
    let key = try CredentialFile.key(keyFile, flag: flags.key)
    guard let certificate = bundle.first(where: { $0.matches(key: key) }) else {
      throw CommandFailure("\(flags.key): the key in \(keyFile) does not belong to the certificate")
    }
    return CertificateAuthority(certificate: certificate, key: key)
  }
}
