import Glibc
import Host
import StoreCertificates
package import StoreConfiguration

extension ClusterConfiguration {
  /// The addresses at which the store lets in anybody who can connect, without a certificate.
  package var unprotectedAddresses: [Address] {
    func unprotected(_ urls: [MemberURL], _ settings: TLSSettings?) -> [Address] {
      let demandsCertificate = settings.map { $0.requiresClientCertificate && !$0.isOptional } ?? false
      return urls.filter { !($0.usesTLS && demandsCertificate) }.map(\.address)
    }
    return members.flatMap {
      unprotected($0.listenClientURLs, tls.client) + unprotected($0.listenPeerURLs, tls.peer)
    }
  }

  /// An unprotected address that pods can reach.
  package var exposedAddress: Address? { unprotectedAddresses.first { !$0.isLoopback } }

  /// Returns the arguments that give a client the configured files, under that client's names for the flags.
  package func tlsArguments(ca: String, certificate: String, key: String) -> [String] {
    guard let files = tls.tools else { return [] }
    return [(ca, files.caFile), (certificate, files.certificateFile), (key, files.keyFile)].compactMap {
      flag, file in file.map { "\(flag)=\(Directories.absolute($0))" }
    }
  }

  /// Does what `tern certs` does, if the configured directory does not exist yet, and then returns that.
  func createMissingCertificates(_ created: inout CreatedPaths) throws(CommandFailure) -> String? {
    guard let directory = tls.certificateDirectory, access(directory, F_OK) != 0, errno == ENOENT else {
      return nil
    }
    created.willCreate(directory)
    do {
      _ = try CertificateIssuer.update(directory, for: self)
    } catch {
      throw CommandFailure("cannot create the store's certificates in \(directory): \(error)")
    }
    return directory
  }
}
