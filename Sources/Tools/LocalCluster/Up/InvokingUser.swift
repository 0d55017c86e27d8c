import APICredentials
import Glibc
import Host
import LocalNodes

/// The user who has run `tern up` through sudo, and who then uses the cluster without it.
struct InvokingUser {
  let id: UInt32
  private let credentials: ClusterCredentials

  /// Nil unless this process is root's and acts for another user. The user who has the kubeconfig stays if this is
  /// root's own shell, or while real nodes run: a `tern up` that may well be refused must not take the store away.
  init?(dataDirectory: String, hasRealNodes: Bool) {
    credentials = ClusterCredentials(directory: dataDirectory + "/kubernetes")
    let owner = (try? FileStatus(credentials.kubeconfigFile).owner) ?? 0
    let caller = getenv("SUDO_UID").flatMap { UInt32(String(cString: $0)) } ?? 0
    id = caller == 0 || (hasRealNodes && owner != 0) ? owner : caller
    guard geteuid() == 0, id != 0 else { return nil }
    guard caller != 0, caller != id else { return }
    StandardError.print(
      "warning: the cluster in \(dataDirectory) stays with user \(id), so user \(caller) needs sudo to use it. "
        + "To take it over, stop it with `tern down` first.")
  }

  /// Gives the user the administrator's credentials, and a way through `directories` to them and to the logs.
  func grantAccess(through directories: [String]) {
    func check(_ result: Int32, _ path: String) {
      guard result != 0, errno != ENOENT else { return }
      let error = FileError(action: "share", path: path, errno: errno)
      StandardError.print("warning: \(error). User \(id) needs sudo to read it.")
    }
    for directory in directories + [credentials.directory] {
      check(DirectoryACL.allowSearch(in: directory, to: id), directory)
    }
    for file in [credentials.kubeconfigFile, credentials.administratorKeyFile] {
      check(lchown(file, id, .max), file)
    }
  }
}
