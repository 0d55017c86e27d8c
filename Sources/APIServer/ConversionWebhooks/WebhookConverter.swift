internal import Catalog
package import CustomResources
package import KubeObject
internal import KubeSchema
internal import PKI
package import WebhookClient

/// Calls the conversion webhook of one CRD.
package struct WebhookConverter: VersionConverter {
  /// It is fixed in Kubernetes too.
  private static let timeout = Duration.seconds(30)

  private let clients: WebhookClients
  private let endpoint: Result<WebhookEndpoint, WebhookError>
  private let reviewVersions: [String]
  private let group: String

  /// Returns nil for a CRD without a webhook.
  package init?(_ version: CustomVersion, _ clients: WebhookClients) {
    guard let webhook = version.webhook else { return nil }
    self.clients = clients
    endpoint = Result { () throws(WebhookError) in try WebhookEndpoint(clientConfig: webhook.clientConfig) }
    reviewVersions = webhook.reviewVersions
    group = version.kind.group
  }

  package func convert(_ objects: [JSONValue], to version: String) async throws(APIStatus) -> [JSONValue] {
    guard let first = objects.first else { return [] }
    do throws(ConversionReview.Failure) {
      let review = try ConversionReview(
        objects, to: "\(group)/\(version)", versions: reviewVersions, uid: SecureRandom.uuid())
      return try review.objects(in: try await post(review.request))
    } catch {
      let kind = "\(first.apiVersion), Kind=\(first["kind"]?.string ?? "")"
      throw APIStatus(
        code: 500, reason: "InternalError", message: "conversion webhook for \(kind) \(error.text)")
    }
  }

  private func post(_ request: JSONValue) async throws(ConversionReview.Failure) -> JSONValue {
    do throws(WebhookError) {
      return try await clients.post(try endpoint.get(), request, timeout: Self.timeout)
    } catch {
      throw ConversionReview.Failure(text: "failed: " + error.message)
    }
  }
}
