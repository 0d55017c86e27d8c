import APIServer
import ArgumentParser
import ComponentSupport

/// The flags of `tern apiserver` for encryption at rest.
struct EncryptionFlags: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      "EncryptionConfiguration with the keys or KMS v2 plugins for each resource.",
      valueName: "file"),
    completion: .file())
  var encryptionProviderConfig: String?

  @Option(
    defaultAsFlag: true, parsing: .next,
    help: ArgumentHelp("Reload that file when it changes. Off by default.", valueName: "true|false"))
  var encryptionProviderConfigAutomaticReload: BooleanArgument?

  func apply(to options: inout APIServerOptions) throws {
    try encryptionProviderConfigAutomaticReload?.validate("--encryption-provider-config-automatic-reload")
    options.encryption.configurationFile = encryptionProviderConfig ?? ""
    options.encryption.reloadsAutomatically = encryptionProviderConfigAutomaticReload?.isTrue ?? false
    if options.encryption.reloadsAutomatically, options.encryption.configurationFile.isEmpty {
      throw ValidationError(
        "--encryption-provider-config-automatic-reload needs --encryption-provider-config")
    }
  }
}
