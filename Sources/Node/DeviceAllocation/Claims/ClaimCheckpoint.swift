package import KubeObject

/// The claims that a kubelet leaves for the next one, in the format of upstream's `dra_manager_state`.
package struct ClaimCheckpoint: Equatable, Sendable {
  private static let apiVersion = "checkpoint.dra.kubelet.k8s.io/v1"

  package var records: [ClaimRecord]

  package init(records: [ClaimRecord] = []) { self.records = records }

  /// Returns nil for another format, and for a wrong checksum.
  package init?(_ json: JSONValue) {
    let bytes = Array(json.string(at: "Data").utf8)
    guard json["Checksum"]?.int64 == Self.checksum(of: bytes),
      let data = try? JSONValue.parse(bytes, limits: .stored),
      data.string(at: "apiVersion") == Self.apiVersion
    else { return nil }
    records = data.array(at: "ClaimInfoStateList").map { entry in
      var record = ClaimRecord(
        key: ObjectKey(namespace: entry.string(at: "Namespace"), name: entry.string(at: "ClaimName")),
        uid: entry.string(at: "ClaimUID"))
      for (uid, _) in entry["PodUIDs"]?.object?.sorted() ?? [] { record.podUIDs.insert(uid) }
      for (driver, state) in entry["DriverState"]?.object?.sorted() ?? [] {
        record.devices[driver] = state.array(at: "Devices").map {
          PreparedDevice(
            pool: $0.string(at: "PoolName"), name: $0.string(at: "DeviceName"),
            shareID: $0.string(at: "ShareID"),
            requests: $0.strings(at: "RequestNames"), cdiNames: $0.strings(at: "CDIDeviceIDs"))
        }
      }
      return record
    }
  }

  package var json: JSONValue {
    let list = records.map { record -> JSONValue in
      var (pods, drivers) = (JSONObject(), JSONObject())
      for uid in record.podUIDs { pods.append(uid, [:]) }
      for (driver, devices) in record.devices {
        drivers.append(driver, ["Devices": .array(devices.map(Self.json(of:)))])
      }
      return [
        "ClaimUID": .string(record.uid), "ClaimName": .string(record.key.name),
        "Namespace": .string(record.key.namespace), "PodUIDs": .object(pods), "DriverState": .object(drivers),
      ]
    }
    let data: JSONValue = [
      "kind": "DRACheckpoint", "apiVersion": .string(Self.apiVersion), "ClaimInfoStateList": .array(list),
    ]
    let bytes = data.encodedSorted()
    return [
      "Data": .string(String(decoding: bytes, as: UTF8.self)), "Checksum": .integer(Self.checksum(of: bytes)),
    ]
  }

  private static func json(of device: PreparedDevice) -> JSONValue {
    [
      "PoolName": .string(device.pool), "DeviceName": .string(device.name),
      "ShareID": device.shareID.isEmpty ? .null : .string(device.shareID),
      "RequestNames": .strings(device.requests),
      "CDIDeviceIDs": .strings(device.cdiNames),
    ]
  }

  /// The CRC-32 of IEEE 802.3. Tern's own files use CRC32C, which has another polynomial.
  private static func checksum(of bytes: [UInt8]) -> Int64 {
    Int64(
      ~bytes.reduce(UInt32.max) { sum, byte in
        remainders[Int(UInt8(truncatingIfNeeded: sum) ^ byte)] ^ (sum >> 8)
      })
  }

  private static let remainders: [UInt32] = (0..<256).map { (byte: UInt32) in
    var remainder = byte
    for _ in 0..<8 { remainder = (remainder >> 1) ^ (remainder.isMultiple(of: 2) ? 0 : 0xEDB8_8320) }
    return remainder
  }
}
