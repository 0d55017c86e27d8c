import Glibc
import Host
import Testing

@Suite struct DirectoriesTests {
  @Test func `a directory lists its names in order`() throws {
    let directory = "/tmp/tern-directories-\(UInt64.random(in: 0...UInt64.max))"
    let names = [".hidden", "a", "b"]
    defer { for path in names.map({ "\(directory)/\($0)" }) + [directory] { rmdir(path) } }
    for name in names.reversed() { try Directories.create("\(directory)/\(name)") }

    #expect(try Directories.names(in: directory) == names)
  }

  @Test func `an entry has its own kind and inode, also if it is a link`() throws {
    let directory = "/tmp/tern-directories-\(UInt64.random(in: 0...UInt64.max))"
    defer { for name in ["file", "folder", "link", ""] { remove("\(directory)/\(name)") } }
    try Directories.create(directory + "/folder")
    try SmallFile.replace(directory + "/file", with: [])
    try #require(symlink("folder", directory + "/link") == 0)

    let entries = try Directories.entries(in: directory).sorted { $0.name < $1.name }

    #expect(entries.map(\.isDirectory) == [false, true, false])
    for entry in entries {
      var status = stat()
      try #require(lstat("\(directory)/\(entry.name)", &status) == 0)
      #expect(entry.inode == status.st_ino)
    }
  }

  @Test func `free space is that of the directory's file system, and unknown for an absent one`() {
    #expect(Directories.freeBytes(in: "/tmp") ?? 0 > 0)
    #expect(Directories.freeBytes(in: "/proc") == 0)
    #expect(Directories.freeBytes(in: "/absent/directory") == nil)
  }

  @Test func `an absent directory is empty, and one that cannot be listed is an error`() throws {
    #expect(try Directories.names(in: "/absent/directory") == [])
    #expect(throws: FileError.self) { try Directories.names(in: "/dev/null") }
  }
}
