import Glibc
import Host

/// Keeps a member from starting empty where etcd has its data, which to its clients would look like losing all.
enum EtcdData {
  static func refuse(in directory: String, walDirectory: String? = nil) throws(CommandFailure) {
    let paths: [String] = [directory + "/member/wal", directory + "/member/snap"]
    // Only etcd's user can look into `member`, and Tern may run as another.
    let hasMember = access(directory + "/member", F_OK) == 0
    var found = paths.first { access($0, F_OK) == 0 || (errno == EACCES && hasMember) }
    if found == nil, let walDirectory, holdsLog(walDirectory) { found = walDirectory }
    guard let found else { return }
    throw CommandFailure(
      """
      \(found) holds data of etcd, which Tern does not convert in place; nothing was changed. Take \
      `etcdctl snapshot save FILE` or, if etcd is gone, use member/snap/db of the most recent member as FILE. \
      Move etcd's data aside, and run on each member: tern snapshot restore FILE --name NAME \
      --initial-cluster LIST --initial-cluster-token TOKEN --data-dir \(directory). See \
      docs/etcd/migrating.md.
      """, status: .configuration)
  }

  private static func holdsLog(_ directory: String) -> Bool {
    (try? Directories.names(in: directory))?.contains { $0.hasSuffix(".wal") } == true
  }
}
