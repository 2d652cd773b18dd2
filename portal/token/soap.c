#include "portal/token/soap.h"

#include <expat.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"

enum {
	FIELD_MAX = 16 * 1024,
	RESPONSE_MAX = 64 * 1024,
	MS_PER_S = 1000,
};

/* ---- the request ---- */

/* The elements that are read, in the order of the members of struct soap_request. */
static const char *const names[] = { "context", "version", "accessToken", "matchingResource",
	"httpVerb" };

struct reading {
	struct arena *a;
	XML_Parser parser;
	bool is_validate_key; /* the element validateKey has been seen */
	size_t field;	 /* the current index in `names`, or ARRAY_LEN(names) outside a field */
	struct str text; /* of that field */
	const char *values[ARRAY_LEN(names)];
};

/* Strips the namespace, which varies between clients. expat separates it with a space. */
static const char *local_name(const char *name)
{
	const char *blank = strrchr(name, ' ');

	return blank ? blank + 1 : name;
}

static void XMLCALL on_start(void *data, const XML_Char *name, const XML_Char **attributes)
{
	struct reading *r = data;

	(void)attributes;
	name = local_name(name);
	if (!r->is_validate_key) {
		r->is_validate_key = str_eq(name, "validateKey");
		return;
	}
	for (r->field = 0; r->field < ARRAY_LEN(names); r->field++)
		if (str_eq(name, names[r->field]))
			break;
	str_init(&r->text, r->a, FIELD_MAX);
}

static void XMLCALL on_text(void *data, const XML_Char *text, int n)
{
	struct reading *r = data;

	if (r->is_validate_key && r->field < ARRAY_LEN(names))
		str_addn(&r->text, text, (size_t)n);
}

static void XMLCALL on_end(void *data, const XML_Char *name)
{
	struct reading *r = data;

	(void)name;
	if (r->is_validate_key && r->field < ARRAY_LEN(names))
		r->values[r->field] = r->text.ptr;
	r->field = ARRAY_LEN(names);
}

/* Refuses a DOCTYPE, which rules out attacks through entities. */
static void XMLCALL on_doctype(void *data, const XML_Char *name, const XML_Char *system_id,
	const XML_Char *public_id, int has_internal_subset)
{
	struct reading *r = data;

	(void)name;
	(void)system_id;
	(void)public_id;
	(void)has_internal_subset;
	(void)XML_StopParser(r->parser, XML_FALSE);
}

bool soap_request_read(struct arena *a, const char *text, size_t n, struct soap_request *ret)
{
	struct reading r = { .a = a, .field = ARRAY_LEN(names) };
	bool ok;

	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		r.values[i] = "";
	r.parser = XML_ParserCreateNS(NULL, ' ');
	if (!r.parser)
		abort(); /* out of memory */
	XML_SetUserData(r.parser, &r);
	XML_SetElementHandler(r.parser, on_start, on_end);
	XML_SetCharacterDataHandler(r.parser, on_text);
	XML_SetStartDoctypeDeclHandler(r.parser, on_doctype);
	ok = XML_Parse(r.parser, text, (int)n, 1) == XML_STATUS_OK;
	XML_ParserFree(r.parser);
	*ret = (struct soap_request){ r.values[0], r.values[1], r.values[2], r.values[3],
		r.values[4] };
	return ok && r.is_validate_key && *ret->token;
}

/* ---- the response ---- */

static void add_element(struct str *s, const char *name, const char *text)
{
	str_addf(s, "<x:%s>", name);
	str_add_xml(s, text, strlen(text));
	str_addf(s, "</x:%s>", name);
}

static void add_number(struct str *s, const char *name, int64_t n)
{
	str_addf(s, "<x:%s>%lld</x:%s>", name, (long long)n, name);
}

static void add_authorized(struct str *s, const struct soap_response *response)
{
	add_element(s, "tier", response->tier);
	add_element(s, "applicationTier", response->application_tier);
	add_element(s, "applicationId", response->application_id);
	add_element(s, "applicationName", response->application);
	add_element(s, "type", response->key_type);
	add_element(s, "endUserName", response->user);
	add_element(s, "subscriber", response->user);
	add_element(s, "consumerKey", response->client);
	add_element(s, "stopOnQuotaReach", "true");
	add_number(s, "issuedTime", response->issued_s * MS_PER_S);
	add_number(s, "validityPeriod", (response->expires_s - response->issued_s) * MS_PER_S);
}

/* Clients ignore a header that they do not know (SOAP 1.1, 4.2.3). */
static void add_header(struct str *s, const char *introspection)
{
	str_add(s, "<soapenv:Header xmlns:x=\"urn:apim.wso2.com:portal\">");
	add_element(
		s, "introspection", base64_encode(s->arena, introspection, strlen(introspection)));
	str_add(s, "</soapenv:Header>");
}

char *soap_response_text(struct arena *a, const struct soap_response *response)
{
	struct str s;

	str_init(&s, a, RESPONSE_MAX);
	str_add(&s,
		"<?xml version=\"1.0\" encoding=\"UTF-8\"?>"
		"<soapenv:Envelope xmlns:soapenv=\"http://schemas.xmlsoap.org/soap/envelope/\">");
	if (response->introspection)
		add_header(&s, response->introspection);
	str_add(&s,
		"<soapenv:Body><ns:validateKeyResponse xmlns:ns=\"http://org.apache.axis2/xsd\">"
		"<ns:return xmlns:x=\"http://dto.impl.apimgt.carbon.wso2.org/xsd\">");
	add_element(&s, "authorized", response->refused ? "false" : "true");
	add_number(&s, "validationStatus", response->refused);
	if (!response->refused)
		add_authorized(&s, response);
	str_add(&s, "</ns:return></ns:validateKeyResponse></soapenv:Body></soapenv:Envelope>");
	return s.ptr;
}
