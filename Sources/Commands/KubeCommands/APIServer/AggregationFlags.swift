import APIServer
import ArgumentParser
import ComponentSupport

/// The flags of `tern apiserver` for aggregation.
struct AggregationFlags: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      "Client certificate for requests to aggregated API servers. Its CA must be in "
        + "--requestheader-client-ca-file. Defaults to front-proxy-client.crt in --cert-dir.",
      valueName: "file"),
    completion: .file())
  var proxyClientCertFile: String?

  @Option(
    help: ArgumentHelp("Private key of --proxy-client-cert-file.", valueName: "file"), completion: .file())
  var proxyClientKeyFile: String?

  @Option(
    defaultAsFlag: true, parsing: .next,
    help: ArgumentHelp(
      "Send requests to an aggregated server's endpoints, not to its cluster IP. Tern always does, because "
        + "masters run no service proxy.", valueName: "true"))
  var enableAggregatorRouting: BooleanArgument?

  func apply(to options: inout APIServerOptions) throws {
    try enableAggregatorRouting?.validate("--enable-aggregator-routing")
    guard enableAggregatorRouting?.isTrue != false else {
      throw ValidationError(
        "--enable-aggregator-routing=false is not supported: requests always go to endpoints. Remove the flag."
      )
    }
    let (certificate, key) = (proxyClientCertFile ?? "", proxyClientKeyFile ?? "")
    guard certificate.isEmpty == key.isEmpty else {
      throw ValidationError("--proxy-client-cert-file and --proxy-client-key-file must be given together")
    }
    options.aggregation.proxyClientCertificateFile = certificate
    options.aggregation.proxyClientKeyFile = key
  }
}
