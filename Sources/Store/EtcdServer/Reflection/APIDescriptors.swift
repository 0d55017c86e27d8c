import Bytes

/// The API's `.proto` files in compiled form, as reflection serves them.
struct APIDescriptors: Sendable {
  /// A `FileDescriptorProto`. SwiftProtobuf's types for descriptors would take a third of that library's build.
  private struct File: Sendable {
    var encoded: [UInt8]
    var name: String
    var dependencies: [String]
    /// Full names.
    var services: [String]
    /// The full names of its services, messages and enums at the top level.
    var symbols: [String]

    init(_ encoded: [UInt8]) throws {
      let package = try strings(2, in: encoded).joined()
      func declared(_ number: Int) throws -> [String] {
        try fields(number, in: encoded).flatMap { try strings(1, in: $0) }.map { "\(package).\($0)" }
      }
      self.encoded = encoded
      name = try strings(1, in: encoded).joined()
      dependencies = try strings(3, in: encoded)
      // Fields 4, 5 and 6 are message_type, enum_type and service.
      services = try declared(6)
      symbols = try [4, 5, 6].flatMap(declared)
    }
  }

  static let shared: APIDescriptors = {
    do {
      return try APIDescriptors(Base64.decode(descriptorSetBase64.utf8) ?? [])
    } catch {
      fatalError("the generated descriptors are corrupt: \(error)")
    }
  }()

  private let files: [File]

  private init(_ encodedSet: [UInt8]) throws {
    files = try fields(1, in: encodedSet).map(File.init)
  }

  var services: [String] { files.flatMap(\.services).sorted() }

  /// Returns the name of the file that declares `symbol`, or what `symbol` is a member of.
  func fileName(containing symbol: String) -> String? {
    files.first { $0.symbols.contains { symbol == $0 || symbol.hasPrefix($0 + ".") } }?.name
  }

  /// Returns the encoded file and then all that it depends on, or nothing if there is no such file.
  func closure(ofFile name: String) -> [[UInt8]] {
    var names = [name]
    var encoded: [[UInt8]] = []
    while encoded.count < names.count,
      let file = files.first(where: { $0.name == names[encoded.count] })
    {
      encoded.append(file.encoded)
      names += file.dependencies.filter { !names.contains($0) }
    }
    return encoded
  }
}

/// Returns the contents of each occurrence of a field that is a message or a string.
private func fields(_ number: Int, in message: [UInt8]) throws -> [[UInt8]] {
  try message.withUnsafeBytes { bytes in
    var reader = WireReader(bytes)
    var found: [[UInt8]] = []
    while let field = try reader.field() {
      if field == (number, 2) { found.append(try reader.bytes()) } else { try reader.skip(field) }
    }
    return found
  }
}

private func strings(_ number: Int, in message: [UInt8]) throws -> [String] {
  try fields(number, in: message).map { String(decoding: $0, as: UTF8.self) }
}
