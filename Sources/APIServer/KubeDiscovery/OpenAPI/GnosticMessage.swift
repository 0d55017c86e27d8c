/// The messages of gnostic's `openapi.v2` and `openapi.v3` that Kubernetes' documents need.
struct GnosticMessage: Sendable {
  typealias Form = GnosticWriter.Form

  /// By the members' names in JSON.
  let places: [String: (number: Int, form: Form)]
  /// The number of the field for members that begin with `x-`.
  let extensions: Int

  /// - texts: members that are texts, with their numbers: `title 1 version 2`.
  private init(_ texts: String, _ others: [String: (Int, Form)] = [:], extensions: Int = 0) {
    var places: [String: (number: Int, form: Form)] = [:]
    let words = texts.split(separator: " ")
    for at in stride(from: 0, to: words.count - 1, by: 2) {
      places[String(words[at])] = (Int(words[at + 1]) ?? 0, .text)
    }
    for (name, place) in others { places[name] = (place.0, place.1) }
    self.places = places
    self.extensions = extensions
  }
}

extension GnosticMessage {
  static let info2 = GnosticMessage("title 1 version 2 description 3")

  static let path2 = GnosticMessage(
    "",
    [
      "get": (2, .message(operation2)), "put": (3, .message(operation2)), "post": (4, .message(operation2)),
      "delete": (5, .message(operation2)), "options": (6, .message(operation2)),
      "head": (7, .message(operation2)), "patch": (8, .message(operation2)),
      "parameters": (9, .each(.parameter2)),
    ], extensions: 10)

  private static let operation2 = GnosticMessage(
    "summary 2 description 3 operationId 5",
    [
      "tags": (1, .each(.text)), "produces": (6, .each(.text)), "consumes": (7, .each(.text)),
      "parameters": (8, .each(.parameter2)), "responses": (9, .pairs(.within(1, .message(response2)))),
      "schemes": (10, .each(.text)), "deprecated": (11, .flag),
    ], extensions: 13)

  private static let response2 = GnosticMessage(
    "description 1", ["schema": (2, .within(1, .message(schema2)))], extensions: 5)

  static let body2 = GnosticMessage(
    "description 1 name 2 in 3", ["required": (4, .flag), "schema": (5, .message(schema2))], extensions: 6)

  static let queryValue2 = GnosticMessage(
    "in 2 description 3 name 4 type 6 format 7", ["required": (1, .flag), "uniqueItems": (20, .flag)],
    extensions: 23)

  static let pathValue2 = GnosticMessage(
    "in 2 description 3 name 4 type 5 format 6", ["required": (1, .flag), "uniqueItems": (19, .flag)],
    extensions: 22)

  static let schema2 = GnosticMessage(
    "$ref 1 format 2 title 3 description 4 pattern 13 discriminator 26",
    [
      "default": (5, .any), "multipleOf": (6, .double), "maximum": (7, .double),
      "exclusiveMaximum": (8, .flag),
      "minimum": (9, .double), "exclusiveMinimum": (10, .flag), "maxLength": (11, .integer),
      "minLength": (12, .integer), "maxItems": (14, .integer), "minItems": (15, .integer),
      "uniqueItems": (16, .flag), "maxProperties": (17, .integer), "minProperties": (18, .integer),
      "required": (19, .each(.text)), "enum": (20, .each(.any)), "additionalProperties": (21, .additional2),
      "type": (22, .within(1, .each(.text))), "items": (23, .within(1, .each(.schema2))),
      "allOf": (24, .each(.schema2)), "properties": (25, .pairs(.schema2)), "readOnly": (27, .flag),
      "example": (30, .any),
    ], extensions: 31)

  static let apiKey2 = GnosticMessage("type 1 name 2 in 3 description 4", extensions: 5)
}

extension GnosticMessage {
  static let info3 = GnosticMessage("title 1 description 2 version 6")

  static let path3 = GnosticMessage(
    "summary 2 description 3",
    [
      "get": (4, .message(operation3)), "put": (5, .message(operation3)), "post": (6, .message(operation3)),
      "delete": (7, .message(operation3)), "options": (8, .message(operation3)),
      "head": (9, .message(operation3)), "patch": (10, .message(operation3)),
      "parameters": (13, .each(.within(1, .message(parameter3)))),
    ], extensions: 14)

  private static let operation3 = GnosticMessage(
    "summary 2 description 3 operationId 5",
    [
      "tags": (1, .each(.text)), "parameters": (6, .each(.within(1, .message(parameter3)))),
      "requestBody": (7, .within(1, .message(request3))), "responses": (8, .responses3),
      "deprecated": (10, .flag),
    ], extensions: 13)

  private static let parameter3 = GnosticMessage(
    "name 1 in 2 description 3", ["required": (4, .flag), "schema": (10, .schemaOrReference)], extensions: 14)

  private static let request3 = GnosticMessage(
    "description 1", ["content": (2, .pairs(.message(media3))), "required": (3, .flag)], extensions: 4)

  private static let media3 = GnosticMessage("", ["schema": (1, .schemaOrReference)], extensions: 5)

  static let response3 = GnosticMessage(
    "description 1", ["content": (3, .pairs(.message(media3)))], extensions: 5)

  static let reference3 = GnosticMessage("$ref 1 description 3")

  static let schema3 = GnosticMessage(
    "title 9 pattern 17 type 25 description 34 format 35",
    [
      "nullable": (1, .flag), "readOnly": (3, .flag), "writeOnly": (4, .flag), "example": (7, .any),
      "deprecated": (8, .flag), "multipleOf": (10, .double), "maximum": (11, .double),
      "exclusiveMaximum": (12, .flag), "minimum": (13, .double), "exclusiveMinimum": (14, .flag),
      "maxLength": (15, .integer), "minLength": (16, .integer), "maxItems": (18, .integer),
      "minItems": (19, .integer), "uniqueItems": (20, .flag), "maxProperties": (21, .integer),
      "minProperties": (22, .integer), "required": (23, .each(.text)), "enum": (24, .each(.any)),
      "allOf": (26, .each(.schemaOrReference)), "oneOf": (27, .each(.schemaOrReference)),
      "anyOf": (28, .each(.schemaOrReference)), "not": (29, .schema3),
      "items": (30, .within(1, .each(.schemaOrReference))), "properties": (31, .pairs(.schemaOrReference)),
      "additionalProperties": (32, .additional3), "default": (33, .default3),
    ], extensions: 36)

  static let securityScheme3 = GnosticMessage("type 1 description 2 name 3 in 4", extensions: 9)
}
