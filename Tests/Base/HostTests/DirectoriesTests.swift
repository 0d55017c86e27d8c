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
