internal import HTTP
internal import KubeTypes
internal import NIOCore
internal import TLS

/// Sends the request of an HTTP probe or hook, on a connection of its own. It follows redirects to the same host.
struct HTTPGetter: Sendable {
  struct Response: Sendable {
    var status: Int
    var body: String
  }

  private static let maxRequests = 10
  /// Pods have certificates that no authority of the node has signed.
  private static let tls = try? TLSClientContext(trust: .anyone, offersHTTP2: false)

  let eventLoop: any EventLoop
  let userAgent: String

  func get(_ first: ProbeURL, headers given: [HTTPHeader]) async throws -> Response {
    var url = first
    var headers = try headers(given)
    for _ in 0..<Self.maxRequests {
      var options = WebClient.Options(tls: url.isSecure ? Self.tls : nil)
      options.maxIdlePerHost = 0
      let client = WebClient(group: eventLoop, options: options)
      defer { client.close() }
      let response = try await client.send(
        WebClientRequest(
          host: url.host, port: url.port, secure: url.isSecure, path: url.path, headers: headers))
      defer { response.body.abandon() }
      if [301, 302, 303, 307, 308].contains(response.status), let location = response.headers["location"] {
        guard let next = url.following(location) else {
          throw RuntimeFailure("cannot follow the redirect's Location")
        }
        // A pod must not be able to send the kubelet to another host.
        if next.host == first.host {
          if next.port != url.port { headers["host"] = nil }
          url = next
          continue
        }
      }
      var body: [UInt8] = []
      while body.count < Prober.maxOutputBytes, let piece = try await response.body.next() { body += piece }
      return Response(
        status: response.status, body: String(decoding: body.prefix(Prober.maxOutputBytes), as: UTF8.self))
    }
    throw RuntimeFailure("stopped after \(Self.maxRequests) redirects")
  }

  /// An empty value takes a default header away.
  private func headers(_ given: [HTTPHeader]) throws(RuntimeFailure) -> WebHeaders {
    var headers = WebHeaders()
    for header in given {
      guard !(header.name + header.value).utf8.contains(where: { $0 < 32 && $0 != 9 }) else {
        throw RuntimeFailure("invalid header field value for \(header.name.debugDescription)")
      }
      headers.add(header.name.lowercased(), header.value)
    }
    for (name, value) in [("user-agent", userAgent), ("accept", "*/*")] {
      if headers[name] == nil { headers[name] = value } else if headers[name] == "" { headers[name] = nil }
    }
    if headers["host"] == "" { headers["host"] = nil }
    if headers["connection"] == nil { headers["connection"] = "close" }
    return headers
  }
}
