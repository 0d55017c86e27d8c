import APICredentials
import Glibc
import Host
import LocalNodes

/// The user who has run `tern up` through sudo, and who then uses the cluster without it.
struct InvokingUser {
  let id: UInt32
  private let credentials: ClusterCredentials

  /// Nil unless this process is root's and acts for another user. A later `tern up` in root's own shell keeps
  /// the user who has the kubeconfig.
  init?(dataDirectory: String) {
    credentials = ClusterCredentials(directory: dataDirectory + "/kubernetes")
    var kubeconfig = stat()
    stat(credentials.kubeconfigFile, &kubeconfig)
    let caller = getenv("SUDO_UID").flatMap { UInt32(String(cString: $0)) } ?? 0
    id = caller != 0 ? caller : kubeconfig.st_uid
    guard geteuid() == 0, id != 0 else { return nil }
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
