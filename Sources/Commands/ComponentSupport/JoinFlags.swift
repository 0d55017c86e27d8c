import ArgumentParser
package import KubeClient
import KubeObject

/// Checks the values that `tern token` prints into a join command, and that `tern node` reads from it.
package enum JoinFlags {
  package static func servers(_ list: String, flag: String) throws -> [ServerAddress] {
    try list.split(separator: ",", omittingEmptySubsequences: false).map { url in
      let isPlain = url.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || ":/.-_[]".contains($0)) }
      guard isPlain, let server = ServerAddress(url: String(url)), server.isSecure else {
        throw ValidationError("\(flag): expected a URL such as https://10.0.0.1:6443, not '\(url)'")
      }
      return server
    }
  }

  package static func check(ranges: String?) throws {
    for range in ranges?.split(separator: ",", omittingEmptySubsequences: false) ?? []
    where CIDR(String(range)) == nil {
      throw ValidationError("--cluster-cidr: expected a range such as 10.244.0.0/16, not '\(range)'")
    }
  }
}
